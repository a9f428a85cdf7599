"""Tests of ZooKeeper: clients write and read through each member, and keys belong to the accounts."""

import json

import sandbox
import units

from cluster_cli.nodes.collect import Program

# Writes a key through this member, reads it through all others, and tries requests that lack credentials.
CLIENT = """
import json, secrets, socket, ssl, sys
sys.path.insert(0, "/usr/local/lib/cluster/zookeeper")
from cluster_node.base.files import read_json
from cluster_node.zookeeper.client import CLIENT_PORT, ROOT, SETTINGS, Client, ZooKeeperError
from cluster_node.zookeeper.messages import EVERYONE_READS
settings = read_json(SETTINGS)
key, value = "/cluster/verify-" + settings["node"], secrets.token_hex().encode()
def answer(request, *arguments):
    try:
        request(*arguments)
    except (ZooKeeperError, OSError):
        return "refused"
    return "answered"
found = {}
with Client(settings, settings["node"]) as here:
    found["without password"] = answer(here.create, key, value, [EVERYONE_READS])
    here.log_in(ROOT, settings["password"])
    if answer(here.get, key) == "answered":  # from an interrupted test
        here.delete(key)
    here.create(key, value, [EVERYONE_READS])
    for node in settings["addresses"]:
        with Client(settings, node) as reader:
            reader.call(9, key)  # sync: wait for the last write
            found[node] = "same" if reader.get(key)[0] == value else "other"
    here.delete(key)
address = settings["addresses"][settings["node"]]
def without_certificate():
    context = ssl.create_default_context(cafile=settings["authority"])
    plain = socket.create_connection((address, CLIENT_PORT), 5)
    with context.wrap_socket(plain, server_hostname=address) as stranger:
        stranger.sendall(b"mntr")
        if not stranger.recv(1):
            raise OSError("closed")
found["without certificate"] = answer(without_certificate)
print(json.dumps(found))
"""

COLLECT = {
    "service": units.state("cluster-zookeeper", "cluster-zookeeper-members.path"),
    "sandbox": sandbox.question("cluster-zookeeper"),
    "account": units.account("cluster-zookeeper"),
    "client": Program(CLIENT),
    "status": "python3 -IB /usr/local/lib/cluster/zookeeper status",
    "secrets": "stat -c '%U %G %a' /etc/cluster/zookeeper/settings.json",
}


def client_results(observed):
    """Return the results of the client."""
    assert observed["client"].rc == 0, observed["client"].stderr
    return json.loads(observed["client"].stdout)


def test_node_is_a_voting_member(observed):
    assert observed["service"].stdout.split() == ["active", "active", "enabled", "enabled"]
    assert observed["status"].rc == 0, observed["status"].stderr
    assert json.loads(observed["status"].stdout)["state"] in ("leader", "follower")


def test_a_write_reaches_every_member(node, observed):
    results = client_results(observed)
    assert {member["name"]: results[member["name"]] for member in node.vars["zookeeper_members"]} == {
        member["name"]: "same" for member in node.vars["zookeeper_members"]
    }


def test_clients_need_a_certificate_and_a_password(observed):
    results = client_results(observed)
    assert (results["without certificate"], results["without password"]) == ("refused", "refused")


def test_exactly_one_member_is_the_leader(inventory, observed_on):
    leaders: dict[str, list[str]] = {}
    for host in inventory.group("zookeeper"):
        state = json.loads(observed_on(host.name)["status"].stdout or "{}").get("state")
        leaders.setdefault(host.vars["zookeeper_service"], []).extend([host.name] if state == "leader" else [])
    assert all(len(nodes) == 1 for nodes in leaders.values()), leaders


def test_service_is_sandboxed(observed):
    sandbox.check_exposure(observed["sandbox"], 2.5)
    assert observed["account"].stdout.strip() == "zookeeper"
    assert observed["secrets"].stdout == "root root 600\n"
