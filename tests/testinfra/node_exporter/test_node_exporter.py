"""Tests of the metrics of a node."""

import re

import metrics_client
import sandbox
import units

from cluster_cli.nodes.collect import Program

# Lists the managed files that were changed. The program checks the files directly, because the metrics can still
# report a file as changed shortly after it was repaired.
LIST_CHANGED_FILES = """
import sys
sys.dont_write_bytecode = True
sys.path.append("/usr/local/lib/cluster/metrics")
from cluster_node.node_exporter.managed_files import rows
print(*rows("/var/lib/cluster/files.json"), sep="\\n")
"""
COLLECT = {
    "files": Program(LIST_CHANGED_FILES),
    "sandbox": sandbox.question("prometheus-node-exporter"),
    "own sandbox": sandbox.question("cluster-metrics"),
    "service": units.state("prometheus-node-exporter", "cluster-metrics"),
    "metrics": metrics_client.question("node_exporter", "/metrics"),
    "memory": "for unit in cluster-metrics prometheus-node-exporter; do "
    "cat /dev/null $(grep -l /$unit[.]service$ /proc/[0-9]*/cgroup 2>/dev/null | sed s/cgroup/smaps_rollup/) "
    "2>/dev/null | awk '/^Pss:/ {total += $2} END {print total + 0}'; done",
    "now": "date +%s",
}
MAX_MEGABYTES = 40


def test_services_run_and_start_at_boot(observed):
    assert observed["service"].stdout.split() == ["active"] * 2 + ["enabled"] * 2


def test_clients_without_a_certificate_are_refused(observed):
    assert metrics_client.anonymous_result(observed["metrics"]) == "refused"


def test_metrics_include_the_machine(observed):
    assert metrics_client.values(observed["metrics"], "node_filesystem_avail_bytes")
    assert [
        row
        for row in metrics_client.lines(observed["metrics"])
        if row.startswith("node_memory_MemAvailable_bytes ")
    ]


def test_metrics_include_every_unit(node, observed):
    metrics = metrics_client.values(observed["metrics"], "cluster_unit_active")
    names = [unit["name"] for unit in node.vars["node_exporter_units"]]
    missing = [name for name in names if not any(f'unit="{name}"' in labels for labels in metrics)]
    assert not missing, (
        f"no metrics for {', '.join(missing)}; if the node was overloaded, run `cluster verify` again, "
        "otherwise see `journalctl -u cluster-metrics` on the node"
    )


def test_metrics_include_the_clock(node, observed):
    if node.vars["node_exporter_clock"]:
        assert set(metrics_client.values(observed["metrics"], "cluster_clock_synchronised")) == {""}


def test_metrics_include_virtual_ips(node, observed):
    metrics = metrics_client.values(observed["metrics"], "cluster_virtual_ip_held")
    assert len(metrics) == len(node.vars["node_exporter_virtual_ips"])


def test_managed_files_are_unchanged(observed):
    assert metrics_client.values(observed["metrics"], "cluster_files_changed")
    assert observed["files"].rc == 0, observed["files"].stderr
    changed = re.findall(r"'path': '([^']+)'", observed["files"].stdout)
    assert not changed, f"changed by hand, or by another program: {', '.join(changed)}"
    assert observed["files"].stdout.splitlines() == ["('files_changed', {}, 0)"]


def test_metrics_include_certificates(observed):
    now = float(observed["now"].stdout)
    expiry_times = metrics_client.values(observed["metrics"], "cluster_certificate_not_after_seconds")
    assert '{certificate="monitoring"}' in expiry_times
    assert min(expiry_times.values()) > now


def test_metrics_include_the_database(node, observed):
    metrics = metrics_client.values(observed["metrics"], "cluster_database_readable")
    assert len(metrics) == len(node.vars["node_exporter_databases"])


def test_metrics_are_recent(node, observed):
    mtimes = metrics_client.values(observed["metrics"], "node_textfile_mtime_seconds")
    age = float(observed["now"].stdout) - max(mtimes.values())
    assert age < 30 + 2 * node.vars["node_exporter_interval_seconds"]


def test_memory_use_is_low(observed):
    """The two metrics services, with their child processes, together use less than MAX_MEGABYTES.

    Shared memory is divided among the processes that share it (Pss in proc(5)).
    """
    kilobytes = [int(row) for row in observed["memory"].stdout.splitlines()]
    assert len(kilobytes) == 2
    assert all(kilobytes)
    assert sum(kilobytes) < MAX_MEGABYTES * 1024, kilobytes


def test_service_is_sandboxed(observed):
    sandbox.check_exposure(observed["sandbox"], 2.9)
    sandbox.check_exposure(observed["own sandbox"], 3.9)
