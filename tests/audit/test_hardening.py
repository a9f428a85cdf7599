"""Checks the hardening of a load balancer, a web server and a time server with lynis and ssh-audit."""

import json
import subprocess
import sys
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from tests.e2e.conftest import Stack, running_lab

LYNIS_SECONDS = 600  # enough to install and run lynis on a busy machine
MIN_HARDENING_INDEX = 75  # lowest acceptable lynis score out of 100; a node without hardening scores 60
REPORT = "/var/log/lynis-report.dat"
RUN_LYNIS = f"""export LC_ALL=C DEBIAN_FRONTEND=noninteractive
apt-get -qq update && apt-get -yqq --no-install-recommends install lynis >/dev/null 2>&1
lynis audit system --quick --quiet --no-colors >/dev/null 2>&1
cat {REPORT}"""
SSH_AUDIT = Path(sys.executable).parent / "ssh-audit"
LAB = """\
name: audit-hardening
provider: podman
network: {subnet: 10.89.67.0/24}
nodes: {lb1: {}, web1: {}, time1: {}}
time: {servers: [time1]}
load_balancers:
  edge:
    nodes: [lb1]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [web1], port: 80}}
web: {shop: {nodes: [web1]}}
"""


KEY_AND_CERTIFICATE = {"ssh-ed25519", "ssh-ed25519-cert-v01@openssh.com"}  # one host key and its certificate


@pytest.fixture(scope="module")
def stack(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running_lab(tmp_path_factory.mktemp("hardening"), LAB) as lab:
        yield lab


def run_lynis(stack: Stack, node: str) -> dict[str, list[str]]:
    """Run lynis on a node, and return the values in its report by key."""
    report: dict[str, list[str]] = {}
    for line in stack.on(node, RUN_LYNIS, seconds=LYNIS_SECONDS).splitlines():
        key, _, value = line.partition("=")
        report.setdefault(key.removesuffix("[]"), []).append(value)
    return report


def test_lynis_reports_hardened_nodes_without_warnings(stack: Stack) -> None:
    nodes = [host.name for host in stack.workspace.inventory.hosts]
    with ThreadPoolExecutor(2) as pool:
        reports = dict(zip(nodes, pool.map(lambda node: run_lynis(stack, node), nodes), strict=True))
    for node, report in reports.items():
        print(f"lynis {report['lynis_version'][0]}, {node}: index {report['hardening_index'][0]}")
        print(*(f"  warning: {line}" for line in report.get("warning", [])), sep="\n")
    suggestions = Counter(
        "|".join(line.split("|")[:3]) for report in reports.values() for line in report["suggestion"]
    )
    print("suggestions left:", *(f"  {count} nodes: {line}" for line, count in suggestions.items()), sep="\n")
    assert {node: report["warning"] for node, report in reports.items() if "warning" in report} == {}
    assert min(int(report["hardening_index"][0]) for report in reports.values()) >= MIN_HARDENING_INDEX


def test_ssh_audit_finds_no_failure(stack: Stack) -> None:
    for host in stack.workspace.inventory.hosts:
        argv = [str(SSH_AUDIT), "-jj", "--skip-rate-test", host.address]
        result = subprocess.run(argv, capture_output=True, text=True, timeout=120, check=False)
        report = json.loads(result.stdout)
        kinds = ("kex", "key", "enc", "mac")
        notes = [(row["algorithm"], row.get("notes", {})) for kind in kinds for row in report[kind]]
        failures = [(name, note["fail"]) for name, note in notes if "fail" in note]
        warnings = [(name, note["warn"]) for name, note in notes if "warn" in note]
        print(f"ssh-audit, {host.name}: exit {result.returncode}, {len(failures)} failures, warnings: {warnings}")
        assert failures == []
        assert result.returncode in (0, 2), (
            "ssh-audit could not connect (exit code 1) or found a failure (exit code 3)"
        )
        assert report["kex"][0]["algorithm"].startswith(("mlkem", "sntrup")), (
            "the first key exchange algorithm that sshd offers is not post-quantum"
        )
        assert {row["algorithm"] for row in report["key"]} == KEY_AND_CERTIFICATE


def test_services_restart_after_a_library_update(stack: Stack) -> None:
    show_pid = "systemctl show --property=MainPID --value haproxy"
    find_library = f"file=$(awk '/libcrypto/ {{print $6; exit}}' /proc/$({show_pid})/maps)"
    before = stack.on("lb1", show_pid)
    stack.on("lb1", f"{find_library}; cp -a $file $file.new && mv $file.new $file")
    output = stack.on(
        "lb1", "systemctl start apt-daily-upgrade.service; journalctl -u apt-daily-upgrade -o cat -n 20"
    )
    assert "haproxy.service: restarted" in output
    assert stack.on("lb1", show_pid) != before
    assert "haproxy" not in stack.on("lb1", "/usr/local/lib/cluster/restart-outdated list")
