"""Tests of etcd: clients write and read through each member, and need a certificate and a password."""

import json

import sandbox
import units

from cluster_cli.nodes.collect import Program

# Writes a key through this member, reads it through all others, and tries requests that lack credentials.
CLIENT = """
import http.client, json, secrets, ssl, sys
sys.path.insert(0, "/usr/local/lib/cluster/etcd")
from cluster_node.base.files import read_json
from cluster_node.etcd.client import SETTINGS, Client, EtcdError, client_port, encoded
settings = read_json(SETTINGS)
here, key, value = Client(settings, settings["node"]), encoded("/cluster/verify"), encoded(secrets.token_hex())
def answer(request, *arguments, **fields):
    try:
        request(*arguments, **fields)
    except (EtcdError, OSError, http.client.HTTPException):
        return "refused"
    return "answered"
found = {"without password": answer(here.call, "kv/put", key=key, value=value)}
here.log_in()
key = encoded("/cluster/verify/" + settings["node"])
here.call("kv/put", key=key, value=value)
for node in settings["addresses"]:
    reader = Client(settings, node)
    reader.log_in()
    rows = reader.call("kv/range", key=key)["kvs"]
    found[node] = "same" if rows[0]["value"] == value else "other"
here.call("kv/deleterange", key=key)
context = ssl.create_default_context(cafile=settings["authority"])
address = settings["addresses"][here.node]
stranger = http.client.HTTPSConnection(address, client_port(settings), timeout=5, context=context)
found["without certificate"] = answer(lambda: (stranger.request("GET", "/health"), stranger.getresponse()))
print(json.dumps(found))
"""

COLLECT = {
    "service": units.state("etcd", "cluster-etcd-defragment.timer"),
    "sandbox": sandbox.question("etcd"),
    "account": units.account("etcd"),
    "client": Program(CLIENT),
    "status": "python3 -IB /usr/local/lib/cluster/etcd status",
    "secrets": "stat -c '%U %G %a' /etc/cluster/etcd/settings.json",
}


def client_results(observed):
    """Return the results of the client."""
    assert observed["client"].rc == 0, observed["client"].stderr
    return json.loads(observed["client"].stdout)


def test_node_is_a_voting_member(observed):
    assert observed["service"].stdout.split()[0] == "active"
    assert observed["status"].rc == 0, observed["status"].stderr
    assert json.loads(observed["status"].stdout)["state"] in ("leader", "follower")


def test_a_write_reaches_every_member(node, observed):
    results = client_results(observed)
    assert {member["name"]: results[member["name"]] for member in node.vars["etcd_members"]} == {
        member["name"]: "same" for member in node.vars["etcd_members"]
    }


def test_clients_need_a_certificate_and_a_password(observed):
    results = client_results(observed)
    assert (results["without certificate"], results["without password"]) == ("refused", "refused")


def test_exactly_one_member_is_the_leader(inventory, observed_on):
    leaders: dict[str, list[str]] = {}
    for host in inventory.group("etcd"):
        state = json.loads(observed_on(host.name)["status"].stdout or "{}").get("state")
        leaders.setdefault(host.vars["etcd_cluster"], []).extend([host.name] if state == "leader" else [])
    assert all(len(nodes) == 1 for nodes in leaders.values()), leaders


def test_service_is_sandboxed(observed):
    sandbox.check_exposure(observed["sandbox"], 2.5)
    assert observed["account"].stdout.strip() == "etcd"
    assert observed["secrets"].stdout == "root root 600\n"
