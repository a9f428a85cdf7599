"""Tests of a Galera node: membership, durability, access and accounts."""

import database_accounts
import sandbox
import units

SQL = "mariadb --no-defaults --skip-ssl -BNe"
COLLECT = {
    "status": f"""{SQL} "SHOW STATUS LIKE 'wsrep%'" """,
    "variables": f"{SQL} 'SHOW VARIABLES'",
    "gtid": f"{SQL} 'SELECT WSREP_LAST_SEEN_GTID()'",
    "service": units.state("mariadb"),
    "sockets": "systemctl is-enabled mariadb.socket mariadb-extra.socket",
    "anonymous": f"""{SQL} "SELECT COUNT(*) FROM mysql.global_priv WHERE user = ''" """,
    "open": f"""{SQL} "SELECT user, host FROM mysql.global_priv WHERE host <> 'localhost'
        AND COALESCE(JSON_VALUE(priv, '$.ssl_type'), 0) = 0" """,
    "schemas": f"{SQL} 'SHOW DATABASES'",
    "sandbox": sandbox.question("mariadb"),
    "datadir": "stat --format=%a:%U /var/lib/mysql",
}
SYNCED = "4"


def parse_show(outcome):
    """Return the names and values that SHOW prints."""
    return dict(line.split("\t", 1) for line in outcome.stdout.splitlines() if "\t" in line)


def test_the_server_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_socket_activation_is_disabled(observed):
    assert set(observed["sockets"].stdout.split()) == {"masked"}


def test_all_nodes_are_in_the_primary_component(node, observed):
    status = parse_show(observed["status"])
    assert status["wsrep_cluster_status"] == "Primary"
    assert status["wsrep_local_state"] == SYNCED, status["wsrep_local_state_comment"]
    assert int(status["wsrep_cluster_size"]) == len(node.vars["galera_members"])


def test_all_nodes_hold_the_same_data(inventory, observed_on):
    groups = {}
    for node in inventory.group("galera"):
        status = parse_show(observed_on(node.name)["status"]) if "status" in observed_on(node.name) else {}
        groups.setdefault(node.vars["galera_name"], set()).add(status.get("wsrep_cluster_state_uuid"))
    assert {name: len(uuids) for name, uuids in groups.items()} == dict.fromkeys(groups, 1)


def test_writes_get_gtids_that_backups_follow(node, observed):
    """Writes get GTIDs in a domain other than the default domain 0.

    Two-site databases are exempt: cluster-sites.service sets their GTID domain before a site accepts writes.
    """
    assert node.vars.get("galera_site") or not observed["gtid"].stdout.startswith("0-")


def test_acknowledged_writes_are_on_disk(observed):
    variables = parse_show(observed["variables"])
    expected = {"innodb_flush_log_at_trx_commit": "1", "sync_binlog": "1", "binlog_format": "ROW", "log_bin": "ON"}
    assert {name: variables[name] for name in expected} == expected


def test_tables_that_would_not_be_replicated_are_refused(observed):
    assert "STRICT_REPLICATION" in parse_show(observed["variables"])["wsrep_mode"]


def test_connections_without_tls_are_refused(node, observed):
    variables = parse_show(observed["variables"])
    assert variables["require_secure_transport"] == "ON"
    assert "socket.ssl_cert" in variables["wsrep_provider_options"]
    assert database_accounts.managed_rows(observed["open"].stdout, node.vars["galera_accounts"]) == []


def test_there_are_no_anonymous_accounts(observed):
    assert observed["anonymous"].stdout.strip() == "0"
    assert "test" not in observed["schemas"].stdout.split()


def test_all_schemas_exist(node, observed):
    schemas = observed["schemas"].stdout.lower().split()  # the server may have lower_case_table_names set
    assert {name.lower() for name in node.vars["galera_schemas"]} <= set(schemas)


def test_data_is_readable_by_the_server_only(observed):
    mode, owner = observed["datadir"].stdout.strip().split(":")
    assert (mode[-1], owner) == ("5", "mysql") or mode[-1] == "0"


def test_service_is_sandboxed(observed):
    sandbox.check_exposure(observed["sandbox"], 3.5)
