"""Tests of Memcached: every node of the cluster can store and read a key."""

import json

import sandbox
import units

from cluster_cli.nodes.collect import Program

# Stores a key and reads it. Then repeats that without an account, with a wrong password, and without TLS.
CLIENT = """
import json, sys
from dataclasses import replace
sys.path.insert(0, "/usr/local/lib/cluster/memcached")
from cluster_node.base.errors import RefusedError
from cluster_node.memcached.client import session
from cluster_node.memcached.settings import read_settings
def attempt(settings):
    try:
        with session(settings) as client:
            client.set("cluster-verify", "written", 60)
            return client.get("cluster-verify")
    except (OSError, RefusedError) as error:
        return str(error)
settings = read_settings()
print(json.dumps({
    "complete": attempt(settings),
    "anonymous": attempt(replace(settings, accounts={})),
    "wrong password": attempt(replace(settings, accounts=dict.fromkeys(settings.accounts, "wrong"))),
    "plain": attempt(replace(settings, authority="", accounts=dict.fromkeys(settings.accounts, "wrong"))),
}))
"""


COLLECT = {
    "service": units.state("memcached"),
    "sandbox": sandbox.question("memcached"),
    "account": units.account("memcached"),
    "client": Program(CLIENT, ()),
    "elsewhere": lambda node: f"ss -Hltun 'sport = :{node.vars['memcached_port']}' | wc -l",
}


def client_results(observed):
    """Return the results of the client."""
    assert observed["client"].rc == 0, observed["client"].stderr
    return json.loads(observed["client"].stdout)


def test_service_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_clients_can_store_and_read_keys(observed):
    assert client_results(observed)["complete"] == "written"


def test_clients_need_a_password_and_tls_if_the_cache_has_them(node, observed):
    results = client_results(observed)
    if node.vars["memcached_accounts"]:
        assert "written" not in (results["anonymous"], results["wrong password"])
    if node.vars["memcached_certificate"]:
        assert results["plain"] != "written"
        assert not results["plain"].startswith("Memcached answers")


def test_server_listens_on_one_address_only(observed):
    assert observed["elsewhere"].stdout.strip() == "1"


def test_service_is_sandboxed(observed):
    sandbox.check_exposure(observed["sandbox"], 2.0)
    assert observed["account"].stdout.strip() == "memcache"
