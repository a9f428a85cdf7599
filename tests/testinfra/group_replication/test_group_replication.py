"""Tests of a node with MySQL Group Replication: membership, durability, access and accounts."""

import database_accounts
import units

SQL = "mysql --no-defaults -BN --raw -e"
COLLECT = {
    "members": f"""{SQL} "SELECT member_id = @@server_uuid, member_host, member_state, member_role
        FROM performance_schema.replication_group_members" """,
    "variables": f"{SQL} 'SHOW GLOBAL VARIABLES'",
    "service": units.state("mysql"),
    "join": units.state("cluster-group-join"),
    "anonymous": f"""{SQL} "SELECT COUNT(*) FROM mysql.user WHERE user = ''" """,
    "open": f"""{SQL} "SELECT user, host FROM mysql.user WHERE host <> 'localhost' AND ssl_type = ''" """,
    "schemas": f"{SQL} 'SHOW DATABASES'",
    "datadir": "stat --format=%a:%U /var/lib/mysql",
    "closed": f"{SQL} 'SELECT @@super_read_only'; mysqld --print-defaults | grep -o super_read_only=.. | tail -1",
}


def parse_show(outcome):
    """Return the names and values that SHOW prints."""
    return dict(line.split("\t", 1) for line in outcome.stdout.splitlines() if "\t" in line)


def parse_members(outcome):
    """Return (whether it is this node, address, state, role) of all members."""
    return [tuple(line.split("\t")) for line in outcome.stdout.splitlines()]


def test_the_server_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_server_rejoins_its_group_by_itself(node, observed):
    assert observed["join"].stdout.split() == ["active", "enabled"]
    seeds = parse_show(observed["variables"])["group_replication_group_seeds"].split(",")
    assert {seed.rpartition(":")[0] for seed in seeds} == set(node.vars["group_replication_members"])


def test_all_nodes_are_in_the_group(node, observed):
    rows = parse_members(observed["members"])
    assert {state for _, _, state, _ in rows} == {"ONLINE"}
    assert {address for _, address, _, _ in rows} == set(node.vars["group_replication_members"])


def test_all_nodes_agree_on_one_primary(databases, fences, paired, observed_on):
    for name, database in databases.items():
        if database.mode != "group_replication":
            continue
        results = {node: observed_on(node) for node in database.nodes}
        roles = {
            node: parse_members(item["members"]) if "members" in item else [] for node, item in results.items()
        }
        primaries = {
            tuple(address for _, address, _, role in rows if role == "PRIMARY") for rows in roles.values()
        }
        assert [len(item) for item in primaries] == [1], primaries
        writable = [node for node, item in results.items() if "closed" in item and is_writable(item["closed"])]
        assert name in paired or len(writable) == (0 if name in fences else 1), (name, writable)


def is_writable(outcome):
    """Return whether a server accepts writes."""
    return outcome.stdout.split()[:1] == ["0"]


def test_a_server_outside_its_group_is_read_only(observed):
    assert observed["closed"].stdout.splitlines()[-1] == "super_read_only=ON"
    variables = parse_show(observed["variables"])
    assert variables["group_replication_start_on_boot"] == "OFF"
    assert variables["group_replication_bootstrap_group"] == "OFF"
    assert variables["group_replication_unreachable_majority_timeout"] == "5"


def test_acknowledged_writes_are_on_disk(observed):
    variables = parse_show(observed["variables"])
    expected = {"innodb_flush_log_at_trx_commit": "1", "sync_binlog": "1", "log_bin": "ON", "gtid_mode": "ON"}
    assert {name: variables[name] for name in expected} == expected
    assert variables["group_replication_consistency"] == "BEFORE_ON_PRIMARY_FAILOVER"


def test_connections_without_tls_are_refused(node, observed):
    variables = parse_show(observed["variables"])
    assert variables["require_secure_transport"] == "ON"
    assert variables["group_replication_ssl_mode"] == "VERIFY_IDENTITY"
    assert variables["group_replication_recovery_ssl_verify_server_cert"] == "ON"
    assert database_accounts.managed_rows(observed["open"].stdout, node.vars["group_replication_accounts"]) == []


def test_there_are_no_anonymous_accounts(observed):
    assert observed["anonymous"].stdout.strip() == "0"
    assert "test" not in observed["schemas"].stdout.split()


def test_all_schemas_exist(node, observed):
    schemas = observed["schemas"].stdout.lower().split()  # the server may have lower_case_table_names set
    assert {name.lower() for name in node.vars["group_replication_schemas"]} <= set(schemas)


def test_data_is_readable_by_the_server_only(observed):
    mode, owner = observed["datadir"].stdout.strip().split(":")
    assert (mode[-1], owner) == ("0", "mysql")
