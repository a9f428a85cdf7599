"""Tests of the server that sends files to backup nodes."""

import json

import copy_client
import sandbox
import units

COLLECT = {
    "service": units.state("cluster-backup-files"),
    # The server checks the client before the path. A real path would make a node that is a backup node send files.
    "others": copy_client.question("/etc/cluster/backup-files.json", "/nothing"),
    "sandbox": sandbox.question("cluster-backup-files"),
    "capabilities": "grep CapEff /proc/$(systemctl show -P MainPID cluster-backup-files)/status",
    "exchange": lambda node: " && ".join(
        f"python3 -I /usr/local/lib/cluster/files-exchanger look {name}" for name in node.vars["backup_files_sets"]
    ),
}
DAC_READ_SEARCH = 1 << 2  # capability.h
MAX_EXPOSURE_SCORE = 3.0


def test_service_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_service_has_read_access_only(observed):
    assert int(observed["capabilities"].stdout.split()[1], 16) == DAC_READ_SEARCH
    sandbox.check_exposure(observed["sandbox"], MAX_EXPOSURE_SCORE)


def test_only_backup_nodes_get_data(node, observed):
    """A client without a certificate cannot connect. A node that is not a backup node gets status 403."""
    expected = "404" if node.name in node.vars["backup_files_askers"] else "403"
    assert observed["others"].stdout.split() == ["refused", expected]


def test_no_restore_is_unfinished(observed):
    states = [json.loads(line) for line in observed["exchange"].stdout.splitlines()]
    assert states
    assert not any(state["coming"] for state in states), "a restore is running, or was interrupted"
