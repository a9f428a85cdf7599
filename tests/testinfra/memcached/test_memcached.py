"""Tests of Memcached: every node of the cluster can store and read a key."""

import sandbox
import units

from cluster_cli.nodes.collect import Program

# Stores a key on every server of the cache, and reads it.
CLIENT = """
import socket, sys
for server in sys.argv[1:]:
    address, port = server.split(":")
    with socket.create_connection((address, int(port)), 3) as connection, connection.makefile("rw") as file:
        file.write("set cluster-verify 0 60 7\\r\\nwritten\\r\\nget cluster-verify\\r\\nquit\\r\\n")
        file.flush()
        print(server, *file.read().split())
"""


def server(node):
    """Return the address and port of a node's server."""
    return f"{node.vars['memcached_address']}:{node.vars['memcached_port']}"


COLLECT = {
    "service": units.state("memcached"),
    "sandbox": sandbox.ask("memcached"),
    "account": units.account("memcached"),
    "client": lambda node: Program(CLIENT, (server(node),)),
    "elsewhere": lambda node: f"ss -Hltun 'sport = :{node.vars['memcached_port']}' | wc -l",
}


def test_service_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_clients_can_store_and_read_keys(node, observed):
    words = f"{server(node)} STORED VALUE cluster-verify 0 7 written END".split()
    assert observed["client"].stdout.split() == words, observed["client"].stderr


def test_server_listens_on_one_address_only(observed):
    assert observed["elsewhere"].stdout.strip() == "1"


def test_service_is_sandboxed(observed):
    sandbox.is_limited(observed["sandbox"], 2.0)
    assert observed["account"].stdout.strip() == "memcache"
