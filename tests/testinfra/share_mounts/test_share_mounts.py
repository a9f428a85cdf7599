"""Tests of mounted shares: all nodes can read a file that one node has written."""

import secrets

import sandbox
import units

from cluster_cli.contract.site_reports import Reports, report_command
from cluster_cli.nodes.collect import collect
from cluster_cli.topology.site_pairs import share_pair_of

TEST_FILE = f".cluster-verify-{secrets.token_hex(8)}"

COLLECT = {
    "services": units.state("cluster-shares", "cluster-share-mounts"),
    "sandbox": sandbox.question("cluster-share-mounts"),
}


def test_shares_are_mounted_at_boot(observed):
    assert observed["services"].stdout.split() == ["active", "active", "enabled", "enabled"]


def test_service_is_sandboxed(observed):
    sandbox.check_exposure(observed["sandbox"], 4.0)  # a high limit, because the service must see all mounts


def test_a_written_file_can_be_read_on_all_nodes(inventory, pytestconfig):
    """A file that one node writes to a share can be read on every node that mounts the share.

    At the passive site of a share with two sites, the write must fail instead.
    """
    for share, files in files_by_share(inventory).items():
        (writer, file), pair = files[0], share_pair_of(pytestconfig.cluster_workspace.topology, share)
        if pair and active_site(inventory, pair) != share:
            assert "Read-only file system" in run(writer, f"LC_ALL=C touch {file} 2>&1 && rm {file}; true")
            continue
        run(writer, f"echo {share} > {file}")
        contents = {host.name: run(host, f"cat {path}") for host, path in files}
        assert contents == dict.fromkeys(contents, share)
        remover, file = files[-1]
        run(remover, f"rm {file}")


def active_site(inventory, pair):
    """Return the name of the share that accepts writes. `pair` has one share at each of two sites."""
    reports = {
        node: collect(inventory.host(node), {"report": report_command(pair)})["report"] for node in pair.nodes
    }
    return Reports.parse(pair, reports).record.active


def files_by_share(inventory):
    """Return the nodes that mount each share, with their path of the test file."""
    by_share = {}
    for host in inventory.group("share_mounts"):
        for share in host.vars["share_mounts_list"]:
            by_share.setdefault(share["name"], []).append((host, f"{share['path']}/{TEST_FILE}"))
    return by_share


def run(host, command):
    """Return the output of a command on a node."""
    outcome = collect(host, {"command": command})["command"]
    assert outcome.rc == 0, f"{host.name}: {outcome.stderr}"
    return outcome.stdout.strip()
