"""Server variables that would lose data, separate the nodes, or lock the cluster out.

Sources: the option lists of MariaDB 10.11 and MySQL 9.7, and their manuals on replication and InnoDB.
"""

import re
from typing import NamedTuple

# fmt: off
SET_BY_CLUSTER = (  # prefixes of the names of variables
    "wsrep_", "innodb_flush_log_at_trx_commit", "innodb_autoinc_lock_mode", "binlog_format", "log_bin",
    "sync_binlog", "server_id", "server_uuid", "bind_address", "port", "socket", "datadir", "read_only", "ssl_",
    "require_secure_transport", "gtid_", "enforce_gtid_consistency", "super_read_only", "rpl_semi_sync_",
    "group_replication_", "log_slave_updates", "log_replica_updates", "init_rpl_role", "skip_slave_start",
    "skip_replica_start", "relay_log", "replica_preserve_commit_order", "slave_preserve_commit_order",
    "report_host", "plugin_load", "clone_", "replicate_same_server_id", "persisted_globals_load",
)
# fmt: on
# Allowed, although they match a prefix in SET_BY_CLUSTER.
HARMLESS = {"log_bin_trust_function_creators", "plugin_load_add", "wsrep_slave_threads"}


class Harm(NamedTuple):
    """A harmful setting of a server variable.

    Attributes:
        name: A regular expression for the name of the variable.
        value: A regular expression for the harmful values, in the form that `plain` returns.
        effect: What would happen, for the error message.
    """

    name: str
    value: str
    effect: str


ANY, ON, OFF, NOT_OFF = r".*", r"on", r"off", r"(?!off$).*"
DIFFERENT = "the nodes would have different data"
NOT_COPIED = "tables of other engines than InnoDB are not copied to all nodes"
STOPPED = "replicas would stop following the primary"
LOST = "acknowledged writes could be lost"
LOCKED_OUT = "the cluster could not log in"
HARMS = (
    Harm(r"replicate_(?!annotate|events).*|binlog_(do|ignore).*", ANY, "replicas would lack data"),
    Harm(r"replicate_events_marked_for_skip", r"(?!replicate$).*", "replicas would lack data"),
    Harm(r"(slave|replica)_skip_errors", NOT_OFF, DIFFERENT),
    Harm(r"(slave|replica)_exec_mode", r"idempotent", DIFFERENT),
    Harm(r"slave_run_triggers_for_rbr", NOT_OFF, DIFFERENT),
    Harm(r"init_file", ANY, DIFFERENT),
    Harm(r"binlog_error_action", r"ignore_error", "replicas would lack data"),
    Harm(r"(default|enforce)_storage_engine", r"(?!innodb$).+", NOT_COPIED),
    Harm(r"innodb|ignore_builtin_innodb", r"off", NOT_COPIED),
    # innodb_doublewrite may be off: file systems with atomic writes, such as ZFS, do not need it.
    Harm(r"innodb_flush_method", r"nosync|littlesync", LOST),
    Harm(r"innodb_force_recovery|tc_heuristic_recover", NOT_OFF, LOST),
    Harm(r"debug_.*", ANY, LOST),
    Harm(r"log_basename|master_info_file", ANY, STOPPED),
    Harm(r"master_retry_count", r"on|\d{1,2}", STOPPED),
    Harm(r"slave_max_statement_time", NOT_OFF, STOPPED),
    # Deadlocks between parallel replication threads are normal, and must be retried.
    Harm(r"(slave|replica)_transaction_retries", OFF, STOPPED),
    Harm(r"max_user_connections", r"on|[2-9]", STOPPED),  # all replicas connect with the same account
    Harm(r"tls_version", r"(?!.*tlsv1\.[23]).*", "clients could not connect"),
    Harm(r"report_port", r"(?!3306$).*", "nodes could not reach each other"),
    Harm(r"innodb_read_only|transaction_read_only|tx_read_only|offline_mode", ON, "no node would take writes"),
    Harm(r"skip_grant_tables", ON, "everybody could log in without a password"),
    Harm(r"skip_networking", ON, "clients could not connect"),
    Harm(r"thread_handling", r"no-threads", "only one client could connect"),
    Harm(r"ssl|unix_socket", OFF, LOCKED_OUT),
    Harm(r"user", r"(?!mysql$).*", "the server could not read its data"),
    Harm(r"chroot|bootstrap|initialize.*|help|validate_config", ANY, "the server would not start"),
    Harm(r"default_password_lifetime", NOT_OFF, "passwords of the cluster's own accounts would expire"),
)
SWITCHES = {"1": "on", "true": "on", "yes": "on", "0": "off", "false": "off", "no": "off"}
PREFIX = re.compile(r"(skip|disable|enable|maximum)_(.+)")


def harm(name: str, value: object) -> str:
    """Return why a setting is refused; empty if it is allowed.

    `value` is None for an option without a value, such as `skip_log_bin`. Such an option counts as switched on.
    """
    name = variable_name(name)
    text = plain("on" if value is None else value)
    found = effect(name, text)
    # The server accepts these prefixes before the name of an option.
    if not found and (match := PREFIX.fullmatch(name)):
        switched = {"skip": "off", "disable": "off", "enable": "on"}.get(match[1], text)
        found = effect(match[2], switched)
    return found


def variable_name(option: str) -> str:
    """Return the name of the variable that an option in my.cnf sets."""
    return option.lower().replace("-", "_").removeprefix("loose_")


def plain(value: object) -> str:
    """Return a value in lower case without quotes, with `on` or `off` for switches."""
    text = str(value).strip().strip("'\"").lower()
    return SWITCHES.get(text, text)


def effect(name: str, value: str) -> str:
    """Return the effect of a variable whose name has no prefix; empty if it is harmless."""
    if name.startswith(SET_BY_CLUSTER) and name not in HARMLESS:
        return "is set by the cluster"
    known = (each for each in HARMS if re.fullmatch(each.name, name) and re.fullmatch(each.value, value))
    return next((f"is harmful: {each.effect}" for each in known), "")
