"""Select the roles that a run has to apply on each node."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Any

from cluster_cli.contract.host import Host
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.stages import STAGES
from cluster_cli.services import SERVICES
from cluster_cli.topology.databases import Database

MAX_RECORD_AGE_SECONDS = 86400  # after a day, all roles are reapplied, to renew certificates and detect updates
# Later roles depend on the results of these foundation roles. If a foundation role is applied, all roles after it
# are therefore applied too.
FOUNDATION_ROLES = (
    "base",
    "network",
    "ssh_trust",
    "firewall",
    "hardening",
    "access",
    "ntp",
    "certificates",
    "audit",
)
DATABASE_ROLES = frozenset(role for stage in STAGES if stage.name == "database" for role in stage.roles)
# The roles that are applied again if the `databases` digest of a node's state has changed (see sent/state.py).
DATA_ROLES = DATABASE_ROLES.union(
    *(stage.roles for stage in STAGES if stage.name in ("sites", "backup", "standby"))
)


@dataclass(frozen=True)
class ValidResults:
    """The results of earlier runs that are still valid on a node.

    Attributes:
        valid: The roles whose result is still valid, each with the digest of its inputs.
        at: When all roles were last applied, according to the node's clock, or 0 if they never were.
        why: If no result is valid, the reason.
    """

    valid: Mapping[str, str]
    at: float = 0
    why: str = ""


NO_VALID_RESULTS = ValidResults({})


def valid_results(report: Mapping[str, Any]) -> ValidResults:
    """Return the results that are still valid on a node, from the output of sent/state.py."""
    record, state = report["record"], report["state"]
    if not record:
        return ValidResults({}, why="no successful run is recorded")
    if not 0 <= report["now"] - record["at"] < MAX_RECORD_AGE_SECONDS:
        return ValidResults({}, why="the last complete check is more than a day old")
    changed = [kind for kind, value in state.items() if record["state"].get(kind) != value]
    if changed == ["databases"]:
        still_valid = {role: inputs for role, inputs in record["roles"].items() if role not in DATA_ROLES}
        return ValidResults(still_valid, record["at"])
    if changed:
        return ValidResults({}, why=f"changed since the last run: {', '.join(changed)}")
    return ValidResults(record["roles"], record["at"])


def roles_to_apply(host: Host, inputs: Mapping[str, str], results: ValidResults) -> tuple[str, ...]:
    """Return the roles to apply on a node, in order."""
    changed = [role for role in host.groups if results.valid.get(role) != inputs[role]]
    if any(role in FOUNDATION_ROLES for role in changed):
        return host.groups[host.groups.index(changed[0]) :]
    return tuple(changed)


def extend_to_all_members(
    roles: Mapping[str, tuple[str, ...]], hosts: Iterable[Host], databases: Iterable[Database]
) -> dict[str, tuple[str, ...]]:
    """Return the roles to apply, by node.

    If any node of a database needs a database role applied, the database roles are applied on all nodes of that
    database. The same holds for the roles of a service that declares `applies_together`.
    """
    changed = {role for names in roles.values() for role in names}
    joint = {role for item in SERVICES if item.applies_together and changed & {*item.roles} for role in item.roles}
    affected = [
        database
        for database in databases
        if any(DATABASE_ROLES.intersection(roles.get(node, ())) for node in database.nodes)
    ]
    members = {node for database in affected for node in database.nodes}
    return {
        host.name: tuple(
            role
            for role in host.groups
            if role in roles[host.name] or role in joint or (host.name in members and role in DATABASE_ROLES)
        )
        for host in hosts
        if host.name in roles
    }


def restrict_inventory(inventory: Inventory, roles: Mapping[str, tuple[str, ...]]) -> Inventory:
    """Return an inventory in which each role's group has only the nodes that need the role applied."""
    hosts = (replace(host, groups=roles.get(host.name, host.groups)) for host in inventory.hosts)
    return replace(inventory, hosts=tuple(hosts))
