"""Harmful settings of database servers are refused in every notation."""

import pytest

from cluster_cli.services.database.harmful_settings import rejection_reason


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("replicate_do_db", "shop"),
        ("replicate-rewrite-db", "a->b"),
        ("binlog_ignore_db", "logs"),
        ("binlog_ignore", "logs"),  # MariaDB accepts abbreviated names
        ("loose_replicate_wild_do_table", "shop.%"),
        ("skip_log_bin", None),
        ("disable_log_slave_updates", 1),
        ("slave_exec_mode", "IDEMPOTENT"),
        ("replica_skip_errors", "all"),
        ("default_storage_engine", "Aria"),
        ("skip_ssl", None),
        ("unix_socket", "OFF"),
        ("default_password_lifetime", 90),
        ("transaction_read_only", "ON"),
        ("innodb_force_recovery", 3),
        ("wsrep_on", "ON"),
        ("plugin_load", "auth_pam"),
        ("user", "root"),
        ("slave_max_statement_time", 5),
        ("max_user_connections", 3),
        ("tls_version", "TLSv1.1"),
    ],
)
def test_harmful_settings_are_refused(name: str, value: object) -> None:
    assert rejection_reason(name, value)


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("max_connections", 300),
        ("skip_name_resolve", "ON"),
        ("replicate_annotate_row_events", "OFF"),
        ("log_bin_trust_function_creators", 1),
        ("wsrep_slave_threads", 8),
        ("plugin_load_add", "server_audit"),
        ("slave_exec_mode", "STRICT"),
        ("default_storage_engine", "innodb"),
        ("innodb_doublewrite", "OFF"),  # ZFS writes pages atomically
        ("innodb_flush_method", "O_DIRECT"),
        ("default_password_lifetime", 0),
        ("skip_slave_errors", None),
        ("user", "mysql"),
        ("max_user_connections", 50),
        ("max_user_connections", 0),
        ("tls_version", "TLSv1.3"),
    ],
)
def test_harmless_settings_are_accepted(name: str, value: object) -> None:
    assert rejection_reason(name, value) == ""
