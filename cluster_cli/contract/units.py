"""The systemd units that must run on a node."""

from collections.abc import Iterable

from cluster_cli.contract.service import Role

# Units are sorted by their role's position here, both in configuration files on nodes and in `cluster status`.
# Keep this order. A new order would change the configuration of the Prometheus exporters, and restart them.
ROLE_ORDER = (
    "ntp",
    "haproxy",
    "nginx",
    "keepalived",
    "ssh_trust",
    "audit",
    "galera",
    "garbd",
    "group_replication",
    "doorbell",  # the HTTP health check service on database nodes, which load balancers query
    "backup_source",
    "backup_files",
    "logs",
    "node_exporter",
    "mysqld_exporter",
    "blackbox_exporter",
    "alertmanager",
    "prometheus",
    "grafana",
)
# These units come after the units of the roles in ROLE_ORDER. `cluster-room` stops a database server before its
# disk is full.
TRAILING_UNITS = ("cluster-firewall", "cluster-log-receiver", "cluster-log-shipper", "cluster-room")


def units(roles: Iterable[Role]) -> tuple[str, ...]:
    """Return the units of these roles. Units of roles that are not in ROLE_ORDER come last."""
    positions = [(unit_sort_key(role.name, unit), unit) for role in roles for unit in role.units]
    return tuple(unit for _, unit in sorted(positions, key=lambda entry: entry[0]))


def unit_sort_key(role: str, unit: str) -> int:
    """Return the sort key of a unit."""
    if unit in TRAILING_UNITS:
        return len(ROLE_ORDER) + TRAILING_UNITS.index(unit)
    return ROLE_ORDER.index(role) if role in ROLE_ORDER else len(ROLE_ORDER) + len(TRAILING_UNITS)
