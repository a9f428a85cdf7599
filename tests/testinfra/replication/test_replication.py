"""Tests of a node with replication: its state as primary or replica, durability, access and accounts."""

import json

import database_accounts
import units

SQL = "$(command -v mariadb || command -v mysql) --no-defaults --loose-skip-ssl -BNe"
UNITS = {"mariadb": "mariadb", "mysql": "mysql"}


def by_engine(mariadb, mysql):
    """Return a function that takes a node and returns the command for that node's database engine."""
    return lambda node: {"mariadb": mariadb, "mysql": mysql}[node.vars["replication_engine"]]


def unit_state(node):
    """Return the COLLECT entry that reads the state of the database server's systemd unit."""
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
DURABILITY_SETTINGS = {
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
PRIMARY_SETTINGS = {
    "mariadb": {"rpl_semi_sync_master_enabled": "ON", "rpl_semi_sync_master_wait_no_slave": "ON"},
    "mysql": {"rpl_semi_sync_source_enabled": "ON"},
}
REPLICA_SETTINGS = {
    "mariadb": {"rpl_semi_sync_master_enabled": "OFF", "read_only": "ON"},
    "mysql": {"rpl_semi_sync_source_enabled": "OFF", "super_read_only": "ON"},
}
ACK_SETTING = {"mariadb": "rpl_semi_sync_slave_enabled", "mysql": "rpl_semi_sync_replica_enabled"}
ACK_TIMEOUT = {
    "mariadb": ("rpl_semi_sync_master_timeout", 10**15),
    "mysql": ("rpl_semi_sync_source_timeout", 2**32 - 2),
}
STARTUP_OPTIONS = {
    "mariadb": ("--read_only=ON", "--rpl_semi_sync_master_enabled=OFF"),
    "mysql": ("--super_read_only=ON", "--loose_rpl_semi_sync_source_enabled=OFF"),
}
TLS_STATUS_LINES = {
    "mariadb": ("Master_SSL_Allowed: Yes", "Master_SSL_Verify_Server_Cert: Yes"),
    "mysql": ("Source_SSL_Allowed: Yes", "Source_SSL_Verify_Server_Cert: Yes"),
}
PRIVILEGES = {"mariadb": "REPLICATION SLAVE", "mysql": "REPLICATION SLAVE BACKUP_ADMIN"}


def parse_show(outcome):
    """Return the names and values that SHOW VARIABLES prints."""
    return dict(line.split("\t", 1) for line in outcome.stdout.splitlines() if "\t" in line)


def replication_state(outcomes):
    """Return the replication state of a node."""
    return json.loads(outcomes["look"].stdout or "{}") if "look" in outcomes else {}


def is_replica(state):
    """Return whether a node replicates without errors."""
    return bool(state.get("follows")) and (state["io"], state["sql"]) == ("Yes", "Yes")


def test_the_server_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_socket_activation_is_disabled(observed):
    assert set(observed["sockets"].stdout.split()) == {"masked"}


def test_node_is_the_primary_or_replicates_from_it(node, databases, fences, observed):
    state = replication_state(observed)
    assert state["running"], state
    if not state.get("follows"):
        assert state["master"], "the node is neither a replica nor a semi-synchronous primary"
        assert state["clients"] > 0, "no replica acknowledges the primary's writes"
        is_fenced = any(node.name in databases[name].nodes for name in fences)
        assert state["read_only"] == is_fenced or state["site_primary"], (
            "the primary is read-only without a fence, or writable despite a fence"
        )
    else:
        assert is_replica(state) or (state["held"] and state["io"] == "Yes"), state["error"]
        assert state["read_only"]
        assert state["acknowledges"]


def test_delayed_replicas_have_their_delay(node, observed):
    state = replication_state(observed)
    if state.get("follows"):
        assert state["delay"] == node.vars.get("replication_delay", 0)


def test_all_replicas_follow_one_primary(inventory, observed_on):
    by_database = {}
    for node in inventory.group("replication"):
        by_database.setdefault(node.vars["replication_name"], {})[node.name] = replication_state(
            observed_on(node.name)
        )
    for states in by_database.values():
        primaries = [name for name, state in states.items() if state and not state.get("follows")]
        assert len(primaries) == 1, primaries
        assert {state["follows"] for state in states.values() if state.get("follows")} <= set(primaries)


def test_servers_start_read_only(node, observed):
    options = observed["at_start"].stdout.split()
    assert set(STARTUP_OPTIONS[node.vars["replication_engine"]]) <= set(options)


def test_acknowledged_writes_are_on_disk_and_on_a_replica(node, observed):
    engine, variables = node.vars["replication_engine"], parse_show(observed["variables"])
    expected = (
        DURABILITY_SETTINGS[engine]
        | (REPLICA_SETTINGS if replication_state(observed).get("follows") else PRIMARY_SETTINGS)[engine]
    )
    if replication_state(observed).get(
        "site_primary"
    ):  # in a two-site database, a site's primary must not acknowledge writes replicated from the other site
        del expected[ACK_SETTING[engine]]
    assert {name: variables[name] for name in expected} == expected
    name, minimum = ACK_TIMEOUT[engine]
    assert int(variables[name]) > minimum


def test_connections_without_tls_are_refused(node, observed):
    assert parse_show(observed["variables"])["require_secure_transport"] == "ON"
    assert database_accounts.managed_rows(observed["open"].stdout, node.vars["replication_accounts"]) == []
    if replication_state(observed).get("follows"):
        for line in TLS_STATUS_LINES[node.vars["replication_engine"]]:
            assert line in observed["source"].stdout


def test_replication_account_can_only_replicate(node, observed):
    lines = [line.split(" ON *.* TO ")[0] for line in observed["grants"].stdout.splitlines()]
    assert " ".join(line.removeprefix("GRANT ") for line in lines) == PRIVILEGES[node.vars["replication_engine"]]


def test_there_are_no_anonymous_accounts(observed):
    assert observed["anonymous"].stdout.strip() == "0"
    assert "test" not in observed["schemas"].stdout.split()


def test_all_schemas_exist(node, observed):
    if replication_state(observed).get("delay"):
        return  # a delayed replica gets a new schema only after its delay
    schemas = observed["schemas"].stdout.lower().split()  # the server may have lower_case_table_names set
    assert {name.lower() for name in node.vars["replication_schemas"]} <= set(schemas)


def test_password_and_data_are_readable_by_the_server_only(observed):
    assert observed["secret"].stdout.strip() == "600:root"
    mode, owner = observed["datadir"].stdout.strip().split(":")
    assert (mode[-1], owner) == ("5", "mysql") or mode[-1] == "0"
