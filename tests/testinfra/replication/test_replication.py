"""Tests of a node with replication: its state as primary or replica, durability, access and accounts."""

import json

import database_accounts
import units

SQL = "$(command -v mariadb || command -v mysql) --no-defaults --loose-skip-ssl -BNe"
UNITS = {"mariadb": "mariadb", "mysql": "mysql"}


def by_engine(mariadb, mysql):
    """Return a function of the node that returns the command for its database engine."""
    return lambda node: {"mariadb": mariadb, "mysql": mysql}[node.vars["replication_engine"]]


def unit_state(node):
    """Return the question for the state of the database server."""
    unit = UNITS[node.vars["replication_engine"]]
    return units.state(unit)


COLLECT = {
    "look": "python3 /usr/local/lib/cluster/replication look",
    "source": by_engine(
        "mariadb --no-defaults --skip-ssl -e 'SHOW SLAVE STATUS\\G'",
        "mysql --no-defaults -E -e 'SHOW REPLICA STATUS'",
    ),
    "variables": f"{SQL} 'SHOW GLOBAL VARIABLES'",
    "service": unit_state,
    "sockets": by_engine("systemctl is-enabled mariadb.socket mariadb-extra.socket", "echo masked"),
    "at_start": by_engine("my_print_defaults mariadbd", "my_print_defaults mysqld"),
    "anonymous": f"""{SQL} "SELECT COUNT(*) FROM mysql.user WHERE user = ''" """,
    "open": by_engine(
        f"""{SQL} "SELECT user, host FROM mysql.global_priv WHERE host <> 'localhost'
        AND COALESCE(JSON_VALUE(priv, '$.ssl_type'), 0) = 0" """,
        f"""{SQL} "SELECT user, host FROM mysql.user WHERE host <> 'localhost' AND ssl_type = ''" """,
    ),
    "grants": f"{SQL} 'SHOW GRANTS FOR cluster_replication'",
    "schemas": f"{SQL} 'SHOW DATABASES'",
    "secret": "stat --format=%a:%U /etc/cluster/replication.json",
    "datadir": "stat --format=%a:%U /var/lib/mysql",
}
DURABLE = {
    "mariadb": {
        "innodb_flush_log_at_trx_commit": "3",
        "sync_binlog": "1",
        "binlog_format": "ROW",
        "log_bin": "ON",
        "log_slave_updates": "ON",
        "gtid_strict_mode": "ON",
        "rpl_semi_sync_master_wait_point": "AFTER_SYNC",
        "rpl_semi_sync_slave_enabled": "ON",
    },
    "mysql": {
        "innodb_flush_log_at_trx_commit": "1",
        "sync_binlog": "1",
        "binlog_format": "ROW",
        "log_bin": "ON",
        "log_replica_updates": "ON",
        "gtid_mode": "ON",
        "enforce_gtid_consistency": "ON",
        "relay_log_recovery": "OFF",
        "replica_preserve_commit_order": "ON",
        "rpl_semi_sync_source_wait_no_replica": "ON",
        "rpl_semi_sync_source_wait_point": "AFTER_SYNC",
        "rpl_semi_sync_replica_enabled": "ON",
    },
}
WAITS = {
    "mariadb": {"rpl_semi_sync_master_enabled": "ON", "rpl_semi_sync_master_wait_no_slave": "ON"},
    "mysql": {"rpl_semi_sync_source_enabled": "ON"},
}
FOLLOWS = {
    "mariadb": {"rpl_semi_sync_master_enabled": "OFF", "read_only": "ON"},
    "mysql": {"rpl_semi_sync_source_enabled": "OFF", "super_read_only": "ON"},
}
ACKNOWLEDGES = {"mariadb": "rpl_semi_sync_slave_enabled", "mysql": "rpl_semi_sync_replica_enabled"}
LONGEST = {
    "mariadb": ("rpl_semi_sync_master_timeout", 10**15),
    "mysql": ("rpl_semi_sync_source_timeout", 2**32 - 2),
}
CLOSED = {
    "mariadb": ("--read_only=ON", "--rpl_semi_sync_master_enabled=OFF"),
    "mysql": ("--super_read_only=ON", "--loose_rpl_semi_sync_source_enabled=OFF"),
}
VERIFIED = {
    "mariadb": ("Master_SSL_Allowed: Yes", "Master_SSL_Verify_Server_Cert: Yes"),
    "mysql": ("Source_SSL_Allowed: Yes", "Source_SSL_Verify_Server_Cert: Yes"),
}
RIGHTS = {"mariadb": "REPLICATION SLAVE", "mysql": "REPLICATION SLAVE BACKUP_ADMIN"}


def table(outcome):
    """Return the names and values that SHOW VARIABLES prints."""
    return dict(line.split("\t", 1) for line in outcome.stdout.splitlines() if "\t" in line)


def look(outcomes):
    """Return the replication state of a node."""
    return json.loads(outcomes["look"].stdout or "{}") if "look" in outcomes else {}


def is_replica(shown):
    """Return whether a node replicates without errors."""
    return bool(shown.get("follows")) and (shown["io"], shown["sql"]) == ("Yes", "Yes")


def test_the_server_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_socket_activation_is_disabled(observed):
    assert set(observed["sockets"].stdout.split()) == {"masked"}


def test_node_is_the_primary_or_replicates_from_it(node, databases, fences, observed):
    shown = look(observed)
    assert shown["running"], shown
    if not shown.get("follows"):
        assert shown["master"], "the node is neither a replica nor a semi-synchronous primary"
        assert shown["clients"] > 0, "no replica acknowledges the primary's writes"
        closed = any(node.name in databases[name].nodes for name in fences)
        assert shown["read_only"] == closed or shown["site_primary"], (
            "the primary is read-only without a fence, or writable despite a fence"
        )
    else:
        assert is_replica(shown) or (shown["held"] and shown["io"] == "Yes"), shown["error"]
        assert shown["read_only"]
        assert shown["acknowledges"]


def test_delayed_replicas_have_their_delay(node, observed):
    shown = look(observed)
    if shown.get("follows"):
        assert shown["delay"] == node.vars.get("replication_delay", 0)


def test_all_replicas_follow_one_primary(inventory, observed_on):
    by_database = {}
    for node in inventory.group("replication"):
        by_database.setdefault(node.vars["replication_name"], {})[node.name] = look(observed_on(node.name))
    for shown in by_database.values():
        heads = [name for name, each in shown.items() if each and not each.get("follows")]
        assert len(heads) == 1, heads
        assert {each["follows"] for each in shown.values() if each.get("follows")} <= set(heads)


def test_servers_start_read_only(node, observed):
    printed = observed["at_start"].stdout.split()
    assert set(CLOSED[node.vars["replication_engine"]]) <= set(printed)


def test_acknowledged_writes_are_on_disk_and_on_a_replica(node, observed):
    engine, found = node.vars["replication_engine"], table(observed["variables"])
    expected = DURABLE[engine] | (FOLLOWS if look(observed).get("follows") else WAITS)[engine]
    if look(observed).get("site_primary"):  # this node must not acknowledge the writes of the other site
        del expected[ACKNOWLEDGES[engine]]
    assert {name: found[name] for name in expected} == expected
    name, least = LONGEST[engine]
    assert int(found[name]) > least


def test_connections_without_tls_are_refused(node, observed):
    assert table(observed["variables"])["require_secure_transport"] == "ON"
    assert database_accounts.managed(observed["open"].stdout, node.vars["replication_accounts"]) == []
    if look(observed).get("follows"):
        for line in VERIFIED[node.vars["replication_engine"]]:
            assert line in observed["source"].stdout


def test_replication_account_can_only_replicate(node, observed):
    lines = [line.split(" ON *.* TO ")[0] for line in observed["grants"].stdout.splitlines()]
    assert " ".join(line.removeprefix("GRANT ") for line in lines) == RIGHTS[node.vars["replication_engine"]]


def test_there_are_no_anonymous_accounts(observed):
    assert observed["anonymous"].stdout.strip() == "0"
    assert "test" not in observed["schemas"].stdout.split()


def test_all_schemas_exist(node, observed):
    if look(observed).get("delay"):
        return  # a new schema arrives with the delay
    found = observed["schemas"].stdout.lower().split()  # lower_case_table_names
    assert {each.lower() for each in node.vars["replication_schemas"]} <= set(found)


def test_password_and_data_are_readable_by_the_server_only(observed):
    assert observed["secret"].stdout.strip() == "600:root"
    mode, owner = observed["datadir"].stdout.strip().split(":")
    assert (mode[-1], owner) == ("5", "mysql") or mode[-1] == "0"
