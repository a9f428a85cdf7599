"""Tests of Redis and Valkey: clients can write and read on all nodes, and the Sentinels agree on the primary."""

import json
import secrets
import shlex
import socket
from pathlib import Path

import client
import pytest
import sandbox
import tls
import units
from client_on_node import Request, connect

from cluster_cli.nodes.collect import Program
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.topology.caches import CHECK_ACCOUNT, cache_account
from cluster_cli.topology.names import client_names

KEY = f"cluster-verify:{secrets.token_hex(8)}"
# Writes a key on the primary, waits for the replicas, and reads the key on this node. Then tries to connect
# without a password.
CLIENT = """
import json, sys
sys.path.insert(0, "/usr/local/lib/cluster/redis")
from cluster_node.redis.connection import AnswerError, Connection
from cluster_node.redis.sentinels import primary
from cluster_node.redis.settings import read_settings
settings, key = read_settings(), sys.argv[1]
chosen = primary(settings)
with Connection(settings.login, chosen, settings.port) as server:
    server.call("SET", key, "written", "EX", 60)
    copies = server.call("WAIT", len(settings.servers) - 1, 5000)
result = {"primary": chosen, "copies": copies}
if settings.address in settings.servers.values():
    with Connection(settings.login, settings.address, settings.port) as server:
        result["read"] = server.call("GET", key)
    try:
        Connection(settings.login._replace(user="default", passwords=[""]), settings.address, settings.port)
    except AnswerError as error:
        result["anonymous"] = str(error)
print(json.dumps(result))
"""


def membership_test(part):
    """Return a function that tests whether a node is among the cache's "servers" or "sentinels" (`part`)."""
    return lambda node: node.vars["redis_address"] in [member["address"] for member in node.vars[f"redis_{part}"]]


has_server, has_sentinel = membership_test("servers"), membership_test("sentinels")
PING_WITHOUT_TLS = r"""exec 3<>"/dev/tcp/$1/$2" && echo connected && printf 'PING\r\n' >&3 && timeout 2 cat <&3"""
UNITS = {"cluster-cache": has_server, "cluster-cache-replica": has_server, "cluster-sentinel": has_sentinel}


def units_of(node):
    """Return the units that must run on a node."""
    return [unit for unit, runs in UNITS.items() if runs(node)]


def only_with_unit(unit, command):
    """Return a function that returns `command` for nodes with this unit, and a no-op command for other nodes."""
    return lambda node: command if unit in units_of(node) else "true"


COLLECT = {
    **{unit: only_with_unit(unit, units.state(unit)) for unit in UNITS},
    **{f"{unit} sandbox": only_with_unit(unit, sandbox.question(unit)) for unit in UNITS},
    "client": Program(CLIENT, (KEY,)),
    "majority": "python3 -IB /usr/local/lib/cluster/redis check_sentinel",
    "files": "stat -c '%U:%G %a' /etc/cluster/redis/* | sort -u",
    "plain": lambda node: shlex.join(
        ["bash", "-c", PING_WITHOUT_TLS, "ping", node.vars["redis_address"], str(node.vars["redis_port"])]
    ),
}


def client_result(outcome):
    """Return the result of the client."""
    assert outcome.rc == 0, outcome.stderr
    return json.loads(outcome.stdout)


def test_services_run_and_start_at_boot(node, observed):
    for service in units_of(node):
        assert observed[service].stdout.split() == ["active", "enabled"], service


def test_a_write_reaches_every_server(node, observed):
    result = client_result(observed["client"])
    assert result["copies"] == len(node.vars["redis_servers"]) - 1
    if has_server(node):
        assert result["read"] == "written"


def test_clients_need_a_password_and_tls(node, observed):
    if has_server(node):
        assert client_result(observed["client"])["anonymous"].startswith("WRONGPASS")
        plain = observed["plain"].stdout
        assert plain.startswith("connected"), observed["plain"]
        assert "PONG" not in plain
        assert "NOAUTH" not in plain, "the server answers without TLS"


def test_sentinels_agree_and_have_a_majority(node, inventory, observed, observed_on):
    if has_sentinel(node):
        assert observed["majority"].rc == 0, observed["majority"].stderr
    peers = [item for item in inventory.group("redis") if item.vars["redis_cache"] == node.vars["redis_cache"]]
    verified = [results for item in peers if (results := observed_on(item.name))]
    assert len({client_result(item["client"])["primary"] for item in verified}) == 1


def test_settings_are_readable_by_the_service_only(node, observed):
    assert observed["files"].stdout.splitlines() == [f"root:{node.vars['redis_engine']} 640"]


def test_services_are_sandboxed(node, observed):
    for service in units_of(node):
        sandbox.check_exposure(observed[f"{service} sandbox"], 2.0)


def test_load_balancers_forward_to_the_primary(inventory, pytestconfig):
    """A client on the control machine that connects to an address of a cache reaches the primary.

    The client also verifies that the server's certificate is valid for that address.
    """
    topology = pytestconfig.cluster_workspace.topology
    paths = pytestconfig.cluster_workspace.paths
    balanced = {name: item for name, item in topology.caches.items() if item.balancers}
    if not balanced:
        pytest.skip("no cache has a load balancer")
    chain = tls.root_certificate(str(paths.secrets), topology.name)
    for name, cache in balanced.items():
        password = Secrets.open(Path(paths.secrets), topology.name).get(cache_account(name, CHECK_ACCOUNT))
        for balancer in (topology.load_balancers[item] for item in cache.balancers):
            node = inventory.host(balancer.nodes[0])
            for address in client_names(topology, balancer)[1]:
                request = Request(address, cache.service_port, seconds=client.HANDSHAKE_WAIT, chain=chain)
                if not client.is_reachable(node):
                    client.send(node, request)  # from the node, which checks only the certificate
                elif client.has_route(address):
                    with connect(request) as connection:
                        assert "master" in query_role(connection, password), name


def query_role(connection: socket.socket, password: str) -> str:
    """Log in, and return the server's reply to the ROLE command."""
    connection.sendall(f"AUTH {CHECK_ACCOUNT} {password}\r\nROLE\r\nQUIT\r\n".encode())
    reply = b""
    while chunk := connection.recv(4096):
        reply += chunk
    return reply.decode()
