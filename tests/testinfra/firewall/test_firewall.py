"""Tests of the firewall: active rules, closed ports, and the processes that listen."""

import errno
import json
import re
import socket
from itertools import count

import client
import files
import pytest
import units

from cluster_cli.nodes.collect import collect
from cluster_cli.render.cluster import cluster_of
from cluster_cli.topology.addresses import LOOPBACK

UNUSED_PORT = 9  # discard (RFC 863); no service uses it, so a node without a firewall refuses the connection
CONNECT_TIMEOUT = 1.0
LIST_RULES = "nft -s -t list table inet cluster"
LIST_SOCKETS = "ss -Hlntup"
RESOLVER = {("127.0.0.53", 53), ("127.0.0.54", 53)}  # the local listeners of systemd-resolved
DHCP = {("udp", 68), ("udp", 546)}  # DHCP clients

COLLECT = {
    "running": LIST_RULES,
    "on disk": f"unshare --net sh -c 'nft -f /etc/cluster/firewall.nft && {LIST_RULES}'",
    "service": units.state("cluster-firewall"),
    "way back": files.content("/run/cluster/firewall/armed"),
    "counters": "nft -j list counters table inet cluster",
    "sockets": LIST_SOCKETS,
    "others": "grep -sx ENABLED=yes /etc/ufw/ufw.conf; ls /run/systemd/units/invocation:firewalld.service",
    "applied": files.content("/var/lib/cluster/ledger.json"),
}


def probe_unused_port(node):
    """Return the result of a connection to an undeclared port: refused, prohibited, open or silence."""
    rules = [rule for rule in node.vars["firewall_rules"] if rule["protocol"] == "tcp"]
    opened = {port for rule in rules for port in range(rule["port"], rule.get("last_port", rule["port"]) + 1)}
    port = next(port for port in count(UNUSED_PORT) if port not in opened)
    try:
        with socket.create_connection((node.address, port), timeout=CONNECT_TIMEOUT):
            return "open"
    except TimeoutError:
        return "silence"
    except ConnectionRefusedError:
        return "refused"
    except OSError as error:
        if error.errno != errno.EHOSTUNREACH:
            raise
        return "prohibited"  # as firewalld answers


ASK = {"unused port": probe_unused_port}


def normalize(listing):
    """Remove what differs between nft versions from a listing: braces around a single range, and set sizes."""
    return re.sub(r"\t# count \d+$", "", re.sub(r"\{ ([0-9./-]+) \}", r"\1", listing), flags=re.MULTILINE)


def test_active_rules_match_the_rules_on_disk(node, observed):
    if not node.vars["firewall_enabled"]:
        assert observed["running"].stdout == ""
        pytest.skip("the topology disables the firewall")
    assert observed["on disk"].rc == 0, observed["on disk"].stderr
    assert normalize(observed["running"].stdout) == normalize(observed["on disk"].stdout)
    assert "hook input" in observed["running"].stdout
    assert "policy drop" in observed["running"].stdout


def test_rules_are_loaded_at_boot(node, observed):
    if node.vars["firewall_enabled"]:
        assert observed["service"].stdout.split() == ["active", "enabled"]


def test_no_rollback_of_the_rules_is_pending(observed):
    assert observed["way back"].stdout == "", "a change of the firewall was not confirmed; run `cluster up` again"


def test_every_rule_has_a_counter(node, observed):
    if not node.vars["firewall_enabled"]:
        return
    rows = json.loads(observed["counters"].stdout or "{}").get("nftables", [])
    counters = {row["counter"]["name"] for row in rows if "counter" in row}
    assert {rule["name"] for rule in node.vars["firewall_rules"]} <= counters


def test_undeclared_ports_do_not_answer(node, observed, asked):
    if observed["others"].stdout and not node.vars["firewall_enabled"]:
        pytest.skip("the node's own firewall decides")
    if not client.is_reachable(node):
        pytest.skip(f"this machine cannot reach {node.address}")
    # ufw may come before the cluster's table, and may be set to reject packets.
    closed = {"silence", "refused", "prohibited"} if observed["others"].stdout else {"silence"}
    assert asked["unused port"] in (closed if node.vars["firewall_enabled"] else {"refused"})


def listening_sockets(outcome):
    """Return the processes of every listening socket by (protocol, address, port). The address can be '*'."""
    processes = {}
    for line in outcome.stdout.splitlines():
        protocol, _, _, _, local, _, *users = line.split()
        address, port = local.rsplit(":", 1)
        address = address.split("%")[0].strip("[]").removeprefix("::ffff:")
        address = {"0.0.0.0": "*", "::": "*", "::1": str(LOOPBACK)}.get(address, address)
        names = {part.split('"')[0] for part in " ".join(users).split('(("')[1:]}
        names |= {part.split('"')[0] for part in " ".join(users).split('),("')[1:]}
        processes.setdefault((protocol, address, int(port)), set()).update(names)
    return processes


def declared_listeners(node, config):
    """Return the listeners that the topology declares for this node, by (protocol, address, port)."""
    topology = config.cluster_workspace.topology
    return {
        (listener.protocol, str(listener.address or "*"), port): listener
        for listener in cluster_of(topology).listeners_by_node().get(node.name, ())
        for port in listener.ports
    }


def test_only_declared_ports_are_open(node, observed, pytestconfig):
    """Every listening port is declared in the topology.

    Outside a lab, undeclared ports are tolerated if they listen only on a loopback address. Ports that Docker
    publishes are always tolerated, because the firewall does not decide about them.
    """
    listeners = declared_listeners(node, pytestconfig)
    runs_only_ours = pytestconfig.cluster_workspace.topology.traits.disposable
    runs_only_ours &= "spark" not in node.groups  # its jobs talk to Python over loopback, at any port
    unmanaged = {
        (protocol, port) for protocol, _, port in listeners if not listeners[protocol, _, port].is_managed
    }
    undeclared = {
        (protocol, address, port): names
        for (protocol, address, port), names in listening_sockets(observed["sockets"]).items()
        if (protocol, address, port) not in listeners
        and (protocol, port) not in DHCP | unmanaged
        and (address, port) not in RESOLVER
        and names != {"docker-proxy"}
        and (runs_only_ours or not address.startswith("127."))
    }
    if any(protocol == "udp" for protocol, _, _ in undeclared):  # ss also lists short-lived sockets of UDP clients
        again = collect(node, {"sockets": LIST_SOCKETS})["sockets"]
        assert again.rc == 0, again.stderr
        undeclared = {key: undeclared[key] for key in undeclared.keys() & listening_sockets(again).keys()}
    if undeclared:
        ports = sorted(
            f"{protocol} {address}:{port} of {', '.join(sorted(names)) or 'an unknown process'}"
            for (protocol, address, port), names in undeclared.items()
        )
        hint = "close it, or declare it under `firewall.open` in the topology"
        pytest.fail(f"undeclared open port {'; '.join(ports)}: {hint}", pytrace=False)


def test_declared_ports_are_in_use(node, observed, pytestconfig):
    """The expected process listens on each declared port. Skip services whose role has not been applied yet."""
    listening = listening_sockets(observed["sockets"])
    unit_of = {"chronyd": node.platform.names.chrony_unit}  # if it can differ from the name of the process
    applied = {"sshd", *json.loads(observed["applied"].stdout or "{}").get("services", [])}
    running = set().union(*listening.values())
    missing = {
        f"{listener.description}: expected {listener.process} on {':'.join(map(str, key))}, "
        f"found {sorted(listening.get(key, ()))}"
        for key, listener in declared_listeners(node, pytestconfig).items()
        if listener.is_managed
        and len(listener.ports) == 1  # a program need not use the ports of a range
        and (unit_of.get(listener.process, listener.process) in applied or listener.process in running)
        if not {listener.process, "systemd"} & listening.get(key, set())
    }
    if missing:
        pytest.fail("; ".join(sorted(missing)), pytrace=False)
