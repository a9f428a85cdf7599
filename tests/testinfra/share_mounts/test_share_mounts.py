"""Tests of mounted shares: what one node writes, all others can read."""

import secrets

import sandbox
import units

from cluster_cli.contract.site_reports import Reports, question
from cluster_cli.nodes.collect import collect
from cluster_cli.topology.site_pairs import share_pair_of

NAME = f".cluster-verify-{secrets.token_hex(8)}"

COLLECT = {
    "services": units.state("cluster-shares", "cluster-share-mounts"),
    "sandbox": sandbox.ask("cluster-share-mounts"),
}


def test_shares_are_mounted_at_boot(observed):
    assert observed["services"].stdout.split() == ["active", "active", "enabled", "enabled"]


def test_service_is_sandboxed(observed):
    sandbox.is_limited(observed["sandbox"], 4.0)  # it must see all mounts


def test_a_written_file_can_be_read_on_all_nodes(inventory, pytestconfig):
    """At the site that follows another one, writing must fail instead."""
    for share, (path, hosts) in mounts(inventory).items():
        file, pair = f"{path}/{NAME}", share_pair_of(pytestconfig.cluster_workspace.topology, share)
        if pair and active_site(inventory, pair) != share:
            assert "Read-only file system" in run(hosts[0], f"LC_ALL=C touch {file} 2>&1 && rm {file}; true")
            continue
        run(hosts[0], f"echo {share} > {file}")
        assert {host.name: run(host, f"cat {file}") for host in hosts} == {host.name: share for host in hosts}
        run(hosts[-1], f"rm {file}")


def active_site(inventory, pair):
    """Return the site of a share that takes the writes."""
    answers = {node: collect(inventory.host(node), {"report": question(pair)})["report"] for node in pair.nodes}
    return Reports.of(pair, answers).record.active


def mounts(inventory):
    """Return the path and the nodes of each share."""
    found = {}
    for host in inventory.group("share_mounts"):
        for share in host.vars["share_mounts_list"]:
            found.setdefault(share["name"], (share["path"], []))[1].append(host)
    return found


def run(host, command):
    """Return the output of a command on a node."""
    outcome = collect(host, {"command": command})["command"]
    assert outcome.rc == 0, f"{host.name}: {outcome.stderr}"
    return outcome.stdout.strip()
