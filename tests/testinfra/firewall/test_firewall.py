"""Tests of the firewall: active rules, closed ports, and the processes that listen."""

import json
import re
import socket

import client
import files
import pytest
import units

from cluster_cli.render.cluster import cluster_of
from cluster_cli.topology.addresses import LOOPBACK

UNUSED = 9  # discard (RFC 863): no service of the cluster uses it, so only a firewall prevents an answer
QUIET_SECONDS = 1.0
SHOW = "nft -s -t list table inet cluster"
UNITS = {"sshd": "ssh", "chronyd": "chrony"}  # units whose name differs from that of the process
DHCP = {("udp", 68), ("udp", 546)}  # DHCP clients

COLLECT = {
    "running": SHOW,
    "on disk": f"unshare --net sh -c 'nft -f /etc/cluster/firewall.nft && {SHOW}'",
    "service": units.state("cluster-firewall"),
    "way back": files.content("/run/cluster/firewall/armed"),
    "counters": "nft -j list counters table inet cluster",
    "sockets": "ss -Hlntup",
    "applied": files.content("/var/lib/cluster/ledger.json"),
}


def unused_port(node):
    """Return the result of a connection to an undeclared port: refused, open or silence."""
    try:
        with socket.create_connection((node.address, UNUSED), timeout=QUIET_SECONDS):
            return "open"
    except TimeoutError:
        return "silence"
    except ConnectionRefusedError:
        return "refused"


ASK = {"unused port": unused_port}


def normalized(listing):
    """Remove from an nft listing what differs between versions: braces around one range, and counts of sets."""
    return re.sub(r"\t# count \d+$", "", re.sub(r"\{ ([0-9./-]+) \}", r"\1", listing), flags=re.MULTILINE)


def test_active_rules_are_those_on_disk(node, observed):
    if not node.vars["firewall_enabled"]:
        assert observed["running"].stdout == ""
        pytest.skip("the topology has the firewall switched off")
    assert observed["on disk"].rc == 0, observed["on disk"].stderr
    assert normalized(observed["running"].stdout) == normalized(observed["on disk"].stdout)
    assert "hook input" in observed["running"].stdout
    assert "policy drop" in observed["running"].stdout


def test_rules_are_loaded_at_boot(node, observed):
    if node.vars["firewall_enabled"]:
        assert observed["service"].stdout.split() == ["active", "enabled"]


def test_no_rollback_of_the_rules_is_pending(observed):
    assert observed["way back"].stdout == "", "a change of the firewall was not confirmed; run `cluster up` again"


def test_every_rule_has_a_counter(node, observed):
    rows = json.loads(observed["counters"].stdout or "{}").get("nftables", [])
    counters = {row["counter"]["name"] for row in rows if "counter" in row}
    assert {rule["name"] for rule in node.vars["firewall_rules"]} <= counters


def test_undeclared_ports_do_not_answer(node, asked):
    if not client.reaches(node):
        pytest.skip(f"this machine cannot reach {node.address}")
    assert asked["unused port"] == ("silence" if node.vars["firewall_enabled"] else "refused")


def sockets(outcome):
    """Return the processes of every listening socket by (protocol, address, port). The address can be '*'."""
    found = {}
    for line in outcome.stdout.splitlines():
        protocol, _, _, _, local, _, *users = line.split()
        address, port = local.rsplit(":", 1)
        address = address.split("%")[0].strip("[]").removeprefix("::ffff:")
        address = {"0.0.0.0": "*", "::": "*", "::1": str(LOOPBACK)}.get(address, address)
        names = {part.split('"')[0] for part in " ".join(users).split('(("')[1:]}
        names |= {part.split('"')[0] for part in " ".join(users).split('),("')[1:]}
        found.setdefault((protocol, address, int(port)), set()).update(names)
    return found


def declared(node, config):
    """Return the listeners that the topology declares for this node, by (protocol, address, port)."""
    topology = config.cluster_workspace.topology
    return {
        (each.protocol, str(each.address or "*"), each.port): each
        for each in cluster_of(topology).listeners()
        if each.node == node.name
    }


def test_nothing_listens_that_is_not_declared(node, observed, pytestconfig):
    """On existing machines, other programs may listen on loopback addresses. In a lab, nothing else may listen."""
    known, lab = declared(node, pytestconfig), pytestconfig.cluster_workspace.topology.is_lab
    everywhere = {(protocol, port) for protocol, _, port in known if not known[protocol, _, port].is_managed}
    undeclared = {
        f"{protocol} {address}:{port} of {', '.join(sorted(names)) or 'an unknown process'}"
        for (protocol, address, port), names in sockets(observed["sockets"]).items()
        if (protocol, address, port) not in known
        and (protocol, port) not in DHCP | everywhere
        and (lab or not address.startswith("127."))
    }
    if undeclared:
        hint = "close it, or declare it under `firewall.open` in the topology"
        pytest.fail(f"undeclared open port {'; '.join(sorted(undeclared))}: {hint}", pytrace=False)


def test_declared_ports_are_in_use(node, observed, pytestconfig):
    """Services whose role was not applied yet are ignored."""
    found = sockets(observed["sockets"])
    applied = {"ssh", *json.loads(observed["applied"].stdout or "{}").get("services", [])}
    running = set().union(*found.values())
    missing = {
        f"{each.description}: expected {each.process} on {':'.join(map(str, key))}, "
        f"found {sorted(found.get(key, ()))}"
        for key, each in declared(node, pytestconfig).items()
        if each.is_managed and (UNITS.get(each.process, each.process) in applied or each.process in running)
        if not {each.process, "systemd"} & found.get(key, set())
    }
    if missing:
        pytest.fail("; ".join(sorted(missing)), pytrace=False)
