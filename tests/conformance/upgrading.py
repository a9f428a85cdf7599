"""Install an update that replaces the C library, so that every server on every node must restart."""

import re

from cluster_cli.operations.rehearsal.noticing import Noticed, under_clients
from tests.e2e.support.command import cluster
from tests.e2e.support.package_updates import FIRST, WITHOUT_DEBIAN, install_script, offer_script
from tests.figures import report

from .lab import TIMEOUT, Lab

MAX_OUTAGE = 150  # seconds; five times the longest failover in the page of figures
REPLACE = "file=$(readlink -f /lib/*-linux-gnu/libc.so.6); cp -p $file $file.new; mv $file.new $file"
USERS = "grep -ls 'libc.so.6 (deleted)' /proc/[0-9]*/maps | sed 's/maps$/cgroup/' | xargs -r cat; true"


def upgrade_all(lab: Lab) -> tuple[Noticed, dict[str, set[str]]]:
    """Return what the clients noticed, and each node's units that use the old library without a word."""
    lab.settle()
    for node in (nodes := lab.example.topology.nodes):
        lab.stack.on(node, WITHOUT_DEBIAN + install_script("1") + offer_script("2", script=REPLACE))
    done, noticed = under_clients(
        lab.stack.workspace, lambda: cluster("upgrade", "-C", lab.stack.folder, "--yes", timeout=2 * TIMEOUT)
    )
    print(done.err, noticed, flush=True)
    assert done.code == 0, done
    for client in noticed.clients:
        report(f"{lab.example.name}: upgrade: outage of {client.name}", client.outage, "s")
    assert {lab.stack.on(node, f"dpkg-query -Wf '${{Version}}' {FIRST}") for node in nodes} == {"2"}
    lab.settle()
    told = {node: "".join(re.findall(rf"{node} needs a reboot.*\n(.*)", done.err)) for node in nodes}
    units = {node: set(re.findall(r"/([^/\s]+)\.service", lab.stack.on(node, USERS))) for node in nodes}
    return noticed, {node: {unit for unit in units[node] if unit not in told[node]} for node in nodes}
