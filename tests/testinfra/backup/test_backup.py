"""Tests of a backup node: schedules, access to the repository, and the connection to the database nodes."""

import json

PROGRAM = "python3 -B /usr/local/lib/cluster/backup"
SERVER_UNITS = {
    "mariadb": ("mariadb.service", "mariadb.socket", "mariadb-extra.socket"),
    "mysql": ("mysql.service",),
}
S3_CREDENTIALS = "/etc/cluster/backup-s3.ini"


def uses_bucket(node):
    """Return whether the repository is in a bucket and not on this node."""
    return bool(node.vars.get("backup_s3"))


COLLECT = {
    "timers": "systemctl is-active cluster-backup.target $(systemctl show -P Wants cluster-backup.target)",
    "boot": "systemctl is-enabled cluster-backup.target",
    "masked": lambda node: f"systemctl is-enabled {' '.join(SERVER_UNITS[node.vars['backup_engine']])}",
    "list": f"{PROGRAM} list",
    "look": f"{PROGRAM} look",
    "key": "stat --format=%a:%U /etc/cluster/backup.key",
    "store": lambda node: (
        f"stat --format=%a:%U {S3_CREDENTIALS if uses_bucket(node) else node.vars['backup_store']}"
    ),
    "plain": lambda node: f"grep -rlsa 'CREATE TABLE' {node.vars['backup_store']} | head -1",
}


def test_every_backup_has_its_timer(node, observed):
    timers = 4 * len(node.vars["backup_databases"]) + sum(1 + ("proof" in row) for row in node.vars["backup_sets"])
    assert observed["timers"].stdout.split() == ["active"] * (1 + timers)
    assert observed["boot"].stdout.strip() == "enabled"


def test_database_server_does_not_start_by_itself(observed):
    assert set(observed["masked"].stdout.split()) == {"masked"}


def test_repository_opens_with_its_key(observed):
    assert observed["list"].rc == 0, observed["list"].stderr
    assert "backups" in json.loads(observed["list"].stdout)


def test_key_and_repository_are_readable_by_one_account_only(node, observed):
    assert observed["key"].stdout.strip() == "400:mysql"
    assert observed["store"].stdout.strip() == f"{400 if uses_bucket(node) else 700}:mysql"
    assert observed["plain"].stdout == ""


def test_database_nodes_answer_the_backup_node(node, observed):
    reports = json.loads(observed["look"].stdout)
    for database in node.vars["backup_databases"]:
        report = reports[database["name"]]
        assert report["silent"] == []
        assert any(state["fit"] for state in report["nodes"].values()), (
            f"no node of {database['name']} can provide a backup"
        )
        assert all(state["position"] for state in report["nodes"].values())


def test_last_restore_test_succeeded(observed):
    """No backup has failed its last restore test.

    A failure to make a backup is ignored here, because the job is retried soon and `cluster status` reports it.
    """
    state = json.loads(observed["list"].stdout)["databases"]
    failed = {name: kinds["proof"]["bad"] for name, kinds in state.items() if kinds.get("proof", {}).get("bad")}
    assert failed == {}
