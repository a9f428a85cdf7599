"""The firewall: open and closed ports, cold starts, and protection against a lockout."""

import json
import os
import re
import signal
import subprocess
import sys
from collections.abc import Iterator
from ipaddress import IPv4Address
from pathlib import Path

import pytest

from .conftest import Stack
from .support.command import CHECKOUT, Done, cluster, wait_for
from .support.data_tier import DRILL, only_in_drills
from .support.scan import EVERY_TCP_PORT, SOME_UDP_PORTS, Scanner, declared_ports, open_ports, outside_scanner
from .support.small_lab import ADDRESSES, NETWORK, VIP

NODES = {name: Scanner(IPv4Address(address), name) for name, address in ADDRESSES.items()}
ROLLBACK_SECONDS = 5
LIST_RULES = "nft -s -t list table inet cluster"


@pytest.fixture(autouse=True)
def expect_unchanged_firewall(lab: Stack) -> Iterator[None]:
    """Check after each test that the firewall's rules are unchanged, and that no firewall unit has failed."""
    before = {node: active_rules(lab, node) for node in NODES}
    yield
    assert {node: active_rules(lab, node) for node in NODES} == before
    show_leftovers = (
        "cat /run/cluster/firewall/armed 2>/dev/null; systemctl --failed --no-legend | grep cluster-firewall"
    )
    for node in NODES:
        assert lab.on(node, f"{show_leftovers} || true") == ""


@pytest.fixture
def outsider(lab: Stack) -> Iterator[Scanner]:
    """Return a scanner that does not belong to the cluster."""
    with outside_scanner(lab, IPv4Address("10.89.65.200")) as scanner:
        yield scanner


def apply_firewall(lab: Stack, *options: str) -> Done:
    """Run the firewall stage, which must succeed."""
    done = cluster("up", lab.folder, "--only", "firewall", "--no-verify", "-o", "json", *options)
    assert done.code == 0, done
    return done


def active_rules(lab: Stack, node: str) -> str:
    """Return the active rules."""
    return re.sub(r"\{ ([0-9./-]+) \}", r"\1", lab.on(node, f"{LIST_RULES} || true"))  # nft may omit the braces


def vip_holders(lab: Stack) -> list[str]:
    """Return the nodes that hold the virtual IP. The query bypasses SSH and the firewall."""
    return [node for node in ("lb1", "lb2") if f"{VIP}/" in lab.on(node, "ip -4 -o address show")]


# Open and closed ports


@pytest.mark.parametrize(("source", "target"), [("web1", "lb1"), ("lb2", "web1")])
def test_a_scan_from_a_node_finds_exactly_the_declared_ports(lab: Stack, source: str, target: str) -> None:
    scanner, address = NODES[source], ADDRESSES[target]
    for protocol, ports in (("tcp", EVERY_TCP_PORT), ("udp", SOME_UDP_PORTS)):
        expected = declared_ports(lab.workspace.topology, scanner, target, address, protocol)
        found = open_ports(lab, scanner, address, protocol, ports)
        found |= open_ports(lab, scanner, address, protocol, tuple(expected - found))  # retry slow ports
        assert found == expected, f"the open {protocol} ports from {source} to {target} differ from the topology"


def test_only_frontends_are_open_to_outsiders(lab: Stack, outsider: Scanner) -> None:
    low_ports = range(1, 10000)  # they include all ports that the topology uses
    assert open_ports(lab, outsider, ADDRESSES["web1"], "tcp", EVERY_TCP_PORT if DRILL else low_ports) == set()
    assert open_ports(lab, outsider, ADDRESSES["lb1"], "tcp", EVERY_TCP_PORT) == {80}
    assert open_ports(lab, outsider, VIP, "tcp", low_ports) == {80, 8081}
    assert open_ports(lab, outsider, ADDRESSES["lb1"], "udp", SOME_UDP_PORTS) == set()


def test_undeclared_and_missing_sockets_are_reported(lab: Stack) -> None:
    """`cluster verify` compares the open ports with the topology, and finds an extra and a missing port."""
    serve = "python3 -m http.server --bind 127.0.0.1 --directory /mnt"
    lab.on("web1", f"systemd-run --quiet --unit=intruder {serve} 4444")
    lab.on("web1", "sed -i 's/listen 80;/listen 4445;/' /etc/nginx/nginx.conf && systemctl reload nginx")
    wait_for("web1 to listen on ports 4444 and 4445", lambda: lab.on("web1", "ss -Hltn").count(":444") >= 2, 60)
    try:
        done = cluster("verify", lab.folder, "--role", "firewall", "-n", "web1")
        assert done.code == 5, done
        assert "tcp 127.0.0.1:4444 of python3" in done.err, done
        assert "tcp *:4445 of nginx" in done.err, done
        assert "web shop: expected nginx on tcp:*:80" in done.err, done
    finally:
        lab.on("web1", "systemctl stop intruder")
        lab.on("web1", "sed -i 's/listen 4445;/listen 80;/' /etc/nginx/nginx.conf && systemctl reload nginx")
    wait_for("nginx to listen again", lambda: ":80 " in lab.on("web1", "ss -Hltn"), 60)


def test_dropped_packets_are_counted(lab: Stack, outsider: Scanner) -> None:
    count = "nft list counter inet cluster dropped | sed -n 's/.*packets \\([0-9]*\\).*/\\1/p'"
    before = int(lab.on("web1", count))
    open_ports(lab, outsider, ADDRESSES["web1"], "tcp", (23, 3306))
    assert int(lab.on("web1", count)) >= before + 2


def test_ssh_is_rate_limited_per_source(lab: Stack) -> None:
    """A client that opens 70 connections in quick succession is throttled. Other clients can still connect."""
    program = "import socket\nfor _ in range(70): socket.create_connection(('10.89.65.13', 22), 0.2).close()"
    assert lab.lab.exec("lb2", ["python3", "-c", program]).returncode != 0
    assert "packets 0 " not in lab.on("web1", "nft list counter inet cluster too_often")
    assert cluster("exec", "-C", lab.folder, "-n", "web1", "true").code == 0
    lab.on("web1", "nft flush set inet cluster callers")


# Cold starts, with an empty connection tracking table


def cold_start(lab: Stack) -> None:
    """Restart both load balancers at the same time."""
    for node in ("lb1", "lb2"):
        lab.lab.kill(node)
    for node in ("lb1", "lb2"):
        lab.lab.start(node)


def test_vrrp_works_after_a_cold_start(lab: Stack) -> None:
    cold_start(lab)
    wait_for("lb1 alone to hold the virtual IP", lambda: vip_holders(lab) == ["lb1"], 30)
    lab.settle()
    assert "packets 0 " not in lab.on("lb2", "nft list counter inet cluster vrrp")


@only_in_drills
def test_without_the_vrrp_rule_a_cold_start_has_two_holders(lab: Stack) -> None:
    """Without the firewall rule for VRRP, both nodes take the virtual IP. So the previous test is able to fail."""
    for node in ("lb1", "lb2"):
        rule = '/l4proto 112 counter name "vrrp"/d'
        lab.on(node, f"sed -i '{rule}' /etc/cluster/firewall.nft && systemctl reload cluster-firewall")
    try:
        cold_start(lab)
        wait_for(
            "both lb1 and lb2 to hold the virtual IP while VRRP is blocked",
            lambda: vip_holders(lab) == ["lb1", "lb2"],
            60,
        )
    except AssertionError:
        for node in ("lb1", "lb2"):
            details = "ip -4 -br address; nft list table inet cluster; journalctl -b -n 40 -u keepalived"
            print(lab.on(node, details))
        raise
    finally:
        apply_firewall(lab)
    wait_for("lb1 alone to hold the virtual IP again", lambda: vip_holders(lab) == ["lb1"], 30)
    lab.settle()


# Rules of other programs


def test_manual_changes_are_detected_and_undone(lab: Stack) -> None:
    lab.on("lb1", "nft flush ruleset")
    lab.on("lb2", "nft insert rule inet cluster input tcp dport 4444 accept")
    lab.on("web1", "systemctl stop cluster-firewall")
    planned = cluster("plan", lab.folder, "--only", "firewall", "-o", "json")
    assert planned.code == 3, planned
    assert {change["node"] for change in planned.json["changes"]} == set(NODES)
    assert "tcp dport 4444 accept" in planned.out
    assert apply_firewall(lab).json["changed"] == 3


def test_the_firewall_starts_before_the_network(lab: Stack) -> None:
    before = active_rules(lab, "web1")
    lab.lab.kill("web1")
    lab.lab.start("web1")
    assert active_rules(lab, "web1") == before
    order = lab.on("web1", "systemctl show -p Before,WantedBy cluster-firewall")
    assert "network-pre.target" in order
    assert "sysinit.target" in order
    start_time = "systemctl show -P ActiveEnterTimestampMonotonic {}"
    loaded, ssh = (int(lab.on("web1", start_time.format(unit))) for unit in ("cluster-firewall", "ssh"))
    assert 0 < loaded < ssh


def test_the_firewall_and_other_tables_do_not_disturb_each_other(lab: Stack) -> None:
    """After Debian's nftables unit has flushed all rules, the cluster's rules are loaded again."""
    before = active_rules(lab, "web1")
    chain = "chain in { type filter hook input priority 10; tcp dport 4444 drop; }"
    text = f"flush ruleset\\ntable inet own {{\\n{chain}\\n}}\\n"
    lab.on("web1", f"cp -p /etc/nftables.conf /etc/nftables.kept && printf '{text}' > /etc/nftables.conf")
    try:
        for action in ("start", "reload", "restart"):
            lab.on("web1", f"systemctl {action} nftables")
            wait_for(
                f"the cluster's firewall table to be intact after `systemctl {action} nftables`",
                lambda: active_rules(lab, "web1") == before,
                10,
            )
            assert "4444" in lab.on("web1", "nft list table inet own")
        lab.on("web1", "systemctl restart cluster-firewall")
        assert "4444" in lab.on("web1", "nft list table inet own")
        lab.on("web1", "nft delete table inet cluster")
        apply_firewall(lab, "--node", "web1")
        assert "4444" in lab.on("web1", "nft list table inet own")
    finally:
        lab.on("web1", "mv /etc/nftables.kept /etc/nftables.conf; nft delete table inet own")
        lab.on("web1", "systemctl disable nftables 2>/dev/null; systemctl stop nftables")
        wait_for(
            "the cluster's firewall table to be intact after `systemctl stop nftables`",
            lambda: active_rules(lab, "web1") == before,
            10,
        )


# Protection against a lockout

RESET_TABLE = "table inet cluster\ndelete table inet cluster\n"
LOCKOUT_RULES = RESET_TABLE + (
    "table inet cluster {\n chain input {\n  type filter hook input priority filter; policy drop;\n"
    '  iifname "lo" accept\n  ct state established,related accept\n }\n}\n'
)


@pytest.fixture
def lockout_command(lab: Stack, tmp_path: Path) -> list[str]:
    """Return an ansible-playbook command that blocks SSH, but tells the firewall module that SSH is allowed."""
    ssh_rule = {"name": "ssh", "who": "SSH", "protocol": "tcp", "port": 22, "addresses": [], "limited": False}
    args = {
        "content": LOCKOUT_RULES,
        "rollback": ROLLBACK_SECONDS,
        "rules": [{**ssh_rule, "sources": ["0.0.0.0/0"]}],
    }
    tasks = [{"cluster.core.firewall": args}]
    play = tmp_path / "play.yml"
    play.write_text(json.dumps([{"hosts": "lb1, lb2", "gather_facts": False, "become": True, "tasks": tasks}]))
    return [
        str(Path(sys.executable).parent / "ansible-playbook"),
        "-i",
        str(lab.folder / "topology.yml"),
        str(play),
    ]


def start_ansible(args: list[str]) -> "subprocess.Popen[str]":
    """Start ansible-playbook in the checkout."""
    return subprocess.Popen(
        args,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        cwd=CHECKOUT,
        env={**os.environ, "ANSIBLE_NOCOLOR": "1"},
        start_new_session=True,
    )


def test_rules_that_block_ssh_are_rolled_back(lab: Stack, lockout_command: list[str]) -> None:
    before = {node: active_rules(lab, node) for node in ("lb1", "lb2")}
    process = start_ansible(lockout_command)
    output, _ = process.communicate(timeout=120)
    assert process.returncode != 0, output
    text = " ".join(output.split())
    assert "the new rules blocked this control machine (from 10.89.65.1 to 10.89.65.1" in text, output
    assert f"restored the previous state after {ROLLBACK_SECONDS} s" in text, output
    assert "was not changed on this node, because the change failed on lb" in text, output
    assert {node: active_rules(lab, node) for node in before} == before


@only_in_drills
def test_the_old_rules_return_if_the_control_machine_is_killed(lab: Stack, lockout_command: list[str]) -> None:
    before = active_rules(lab, "lb1")
    process = start_ansible([*lockout_command, "--limit", "lb1"])
    wait_for("lb1 to load the new firewall rules", lambda: active_rules(lab, "lb1") != before, 60, every=0.02)
    os.killpg(process.pid, signal.SIGKILL)
    process.communicate()
    lab.on("lb1", "systemctl daemon-reload")  # as a package upgrade might do in between
    elapsed = wait_for(
        "lb1 to restore the old firewall rules", lambda: active_rules(lab, "lb1") == before, ROLLBACK_SECONDS + 10
    )
    print(f"the old rules were back {elapsed:.1f} s after the control machine was killed")
    assert apply_firewall(lab).json["changed"] == 0


@only_in_drills
def test_up_continues_after_an_unconfirmed_run(lab: Stack) -> None:
    """A killed run left its rules and its rollback timer behind. The next run must succeed, without a rollback.

    The timer is set to fire long after the next run has changed the firewall.
    """
    original = active_rules(lab, "web1")
    folder = "/run/cluster/firewall"
    lab.on("web1", "nft insert rule inet cluster input tcp dport 4444 accept")
    apply_firewall(lab)  # this leaves the rollback script on the node, as a killed run does
    lab.on(
        "web1",
        f"{{ echo '{RESET_TABLE}'; {LIST_RULES}; }} > {folder}/before.nft; echo -n abandoned > {folder}/armed; "
        f"systemd-run --quiet --collect --unit=cluster-firewall-way-back-abandoned --on-active=60 "
        f"--timer-property=AccuracySec=100ms sh {folder}/go-back abandoned; "
        "nft insert rule inet cluster input tcp dport 4444 accept",
    )
    assert apply_firewall(lab).json["changed"] == 1
    list_timers = "systemctl list-units --all --no-legend 'cluster-firewall-way-back*'"
    wait_for(
        "the firewall's rollback timer to be removed",
        lambda: lab.on("web1", list_timers) == "",
        ROLLBACK_SECONDS + 10,
    )
    assert active_rules(lab, "web1") == original


def test_an_excluded_control_machine_is_refused_before_a_change(lab: Stack, tmp_path: Path) -> None:
    """`up` refuses rules that would lock it out, because `firewall.operators` omits this machine.

    For this test, the topology lists the lab's nodes as existing machines.
    """
    key = lab.workspace.paths.operator_key
    nodes = "".join(f"  {name}: {{address: {address}}}\n" for name, address in ADDRESSES.items())
    (tmp_path / "topology.yml").write_text(
        f"name: e2e-firewall-outside\nnetwork: {{subnet: {NETWORK}.0/24}}\n"
        f"ssh: {{user: admin, key: {key}}}\nfirewall: {{operators: [192.0.2.0/28]}}\nnodes:\n{nodes}"
    )
    before = {node: active_rules(lab, node) for node in NODES}
    done = cluster("up", tmp_path, "--only", "firewall")
    assert done.code == 1, done
    assert "it would block this control machine, which connects from 10.89.65.1 to port 22" in done.err
    assert "add to the topology: firewall: {operators: [10.89.65.1/32]}" in done.err
    assert {node: active_rules(lab, node) for node in NODES} == before


def test_a_disabled_firewall_is_removed(lab: Stack) -> None:
    path = lab.folder / "topology.yml"
    original, only_web1 = path.read_text(), ("--node", "web1")
    path.write_text(original.replace("firewall:\n", "firewall:\n  enabled: false\n"))
    try:
        apply_firewall(lab, *only_web1)
        assert active_rules(lab, "web1") == ""
        assert "not-found" in lab.on("web1", "systemctl show -P LoadState cluster-firewall")
        assert apply_firewall(lab, *only_web1).json["changed"] == 0
    finally:
        path.write_text(original)
    assert apply_firewall(lab, *only_web1).json["changed"] == 1
