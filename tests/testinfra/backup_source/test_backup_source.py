"""Tests of the service that sends backups of a database to the backup nodes."""

import json

import copy_client
import units

COLLECT = {
    "restore": "python3 -I /usr/local/lib/cluster/exchanger look",
    "service": units.state("cluster-backup-source"),
    "account": "systemctl show -P User cluster-backup-source",
    "others": copy_client.question("/etc/cluster/backup-source.json", "/state"),
    "secrets": "grep -ls RESTIC /etc/cluster/* /root/.* 2>/dev/null; find / -xdev -name 'backup.key' 2>/dev/null",
}


def test_service_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_service_is_unprivileged(observed):
    assert observed["account"].stdout.strip() == "mysql"


def test_only_backup_nodes_get_data(node, observed):
    """A client without a certificate cannot connect. A node that is not a backup node gets status 403."""
    expected = "200" if node.name in node.vars["backup_source_askers"] else "403"
    assert observed["others"].stdout.split() == ["refused", expected]


def test_repository_key_is_not_on_this_node(node, observed):
    if node.name not in node.vars["backup_source_askers"]:
        assert observed["secrets"].stdout.split() == []


def test_no_restore_is_unfinished(observed):
    note = json.loads(observed["restore"].stdout)["note"]
    assert note is None or note["phase"] in ("restored", "undone"), note
