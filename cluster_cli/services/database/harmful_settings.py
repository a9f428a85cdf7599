"""Detect server settings that would lose data, disconnect the nodes, or keep `cluster` from logging in.

The lists in this module are based on the options of MariaDB 10.11 and MySQL 9.7, and on what their manuals say
about replication and InnoDB.
"""

import re
from typing import NamedTuple

# fmt: off
RESERVED_PREFIXES = (  # name prefixes of the variables that `cluster` sets itself
    "wsrep_", "innodb_flush_log_at_trx_commit", "innodb_autoinc_lock_mode", "binlog_format", "log_bin",
    "sync_binlog", "server_id", "server_uuid", "bind_address", "port", "socket", "datadir", "read_only", "ssl_",
    "require_secure_transport", "gtid_", "enforce_gtid_consistency", "super_read_only", "rpl_semi_sync_",
    "group_replication_", "log_slave_updates", "log_replica_updates", "init_rpl_role", "skip_slave_start",
    "skip_replica_start", "relay_log", "replica_preserve_commit_order", "slave_preserve_commit_order",
    "report_host", "plugin_load", "clone_", "replicate_same_server_id", "persisted_globals_load",
)
# fmt: on
# These variables are allowed, although they match a prefix in RESERVED_PREFIXES.
ALLOWED_VARIABLES = {"log_bin_trust_function_creators", "plugin_load_add", "wsrep_slave_threads"}


class HarmfulSetting(NamedTuple):
    """A harmful setting of a server variable.

    Attributes:
        name: A regular expression for the name of the variable.
        value: A regular expression for the harmful values, in the form that `normalise_value` returns.
        effect: What would happen, for the error message.
    """

    name: str
    value: str
    effect: str


ANY, ON, OFF, NOT_OFF = r".*", r"on", r"off", r"(?!off$).*"
DATA_DIVERGES = "the nodes would have different data"
NOT_REPLICATED = "tables that do not use InnoDB are not replicated to all nodes"
REPLICATION_STOPS = "replicas would stop replicating from the primary"
WRITES_LOST = "acknowledged writes could be lost"
LOCKED_OUT = "`cluster` would be unable to log in"
HARMFUL_SETTINGS = (
    HarmfulSetting(r"replicate_(?!annotate|events).*|binlog_(do|ignore).*", ANY, "replicas would lack data"),
    HarmfulSetting(r"replicate_events_marked_for_skip", r"(?!replicate$).*", "replicas would lack data"),
    HarmfulSetting(r"(slave|replica)_skip_errors", NOT_OFF, DATA_DIVERGES),
    HarmfulSetting(r"(slave|replica)_exec_mode", r"idempotent", DATA_DIVERGES),
    HarmfulSetting(r"slave_run_triggers_for_rbr", NOT_OFF, DATA_DIVERGES),
    HarmfulSetting(r"init_file", ANY, DATA_DIVERGES),
    HarmfulSetting(r"binlog_error_action", r"ignore_error", "replicas would lack data"),
    HarmfulSetting(r"(default|enforce)_storage_engine", r"(?!innodb$).+", NOT_REPLICATED),
    HarmfulSetting(r"innodb|ignore_builtin_innodb", r"off", NOT_REPLICATED),
    # innodb_doublewrite is not listed, because file systems with atomic writes, such as ZFS, do not need it.
    HarmfulSetting(r"innodb_flush_method", r"nosync|littlesync", WRITES_LOST),
    HarmfulSetting(r"innodb_force_recovery|tc_heuristic_recover", NOT_OFF, WRITES_LOST),
    HarmfulSetting(r"debug_.*", ANY, WRITES_LOST),
    HarmfulSetting(r"log_basename|master_info_file", ANY, REPLICATION_STOPS),
    HarmfulSetting(r"master_retry_count", r"on|\d{1,2}", REPLICATION_STOPS),
    HarmfulSetting(r"slave_max_statement_time", NOT_OFF, REPLICATION_STOPS),
    # Deadlocks between parallel replication threads are normal, and must be retried.
    HarmfulSetting(r"(slave|replica)_transaction_retries", OFF, REPLICATION_STOPS),
    HarmfulSetting(
        r"max_user_connections", r"on|[2-9]", REPLICATION_STOPS
    ),  # all replicas connect with the same account
    HarmfulSetting(r"tls_version", r"(?!.*tlsv1\.[23]).*", "clients could not connect"),
    HarmfulSetting(r"report_port", r"(?!3306$).*", "nodes could not reach each other"),
    HarmfulSetting(
        r"innodb_read_only|transaction_read_only|tx_read_only|offline_mode", ON, "no node would accept writes"
    ),
    HarmfulSetting(r"skip_grant_tables", ON, "anyone could log in without a password"),
    HarmfulSetting(r"skip_networking", ON, "clients could not connect"),
    HarmfulSetting(r"thread_handling", r"no-threads", "only one client could connect"),
    HarmfulSetting(r"ssl|unix_socket", OFF, LOCKED_OUT),
    HarmfulSetting(r"user", r"(?!mysql$).*", "the server could not read its data"),
    HarmfulSetting(r"chroot|bootstrap|initialize.*|help|validate_config", ANY, "the server would not start"),
    HarmfulSetting(r"default_password_lifetime", NOT_OFF, "passwords of the cluster's own accounts would expire"),
)
BOOLEAN_VALUES = {"1": "on", "true": "on", "yes": "on", "0": "off", "false": "off", "no": "off"}
PREFIX = re.compile(r"(skip|disable|enable|maximum)_(.+)")


def rejection_reason(name: str, value: object) -> str:
    """Return why a setting is refused; empty if it is allowed.

    `value` is None for an option without a value, such as `skip_log_bin`. Such an option counts as switched on.
    """
    name = variable_name(name)
    text = normalise_value("on" if value is None else value)
    reason = reason_for_variable(name, text)
    # The server accepts prefixes such as `skip_` before an option's name, so also check the name without them.
    if not reason and (match := PREFIX.fullmatch(name)):
        implied_value = {"skip": "off", "disable": "off", "enable": "on"}.get(match[1], text)
        reason = reason_for_variable(match[2], implied_value)
    return reason


def variable_name(option: str) -> str:
    """Return the name of the variable that an option in my.cnf sets."""
    return option.lower().replace("-", "_").removeprefix("loose_")


def normalise_value(value: object) -> str:
    """Return a value in lower case without quotes, with `on` or `off` for switches."""
    text = str(value).strip().strip("'\"").lower()
    return BOOLEAN_VALUES.get(text, text)


def reason_for_variable(name: str, value: str) -> str:
    """Return why this value is refused; empty if it is allowed. Prefixes such as `skip_` are not removed here."""
    if name.startswith(RESERVED_PREFIXES) and name not in ALLOWED_VARIABLES:
        return "is set by the cluster"
    matches = (
        setting
        for setting in HARMFUL_SETTINGS
        if re.fullmatch(setting.name, name) and re.fullmatch(setting.value, value)
    )
    return next((f"is harmful: {setting.effect}" for setting in matches), "")
