"""Validation rules for applications."""

from collections.abc import Iterator, Mapping

from cluster_cli.contract.service import Cluster
from cluster_cli.topology.caches import Cache
from cluster_cli.topology.databases import Database
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem, did_you_mean


def accounts_exist(topology: Topology) -> Iterator[Problem]:
    """Report databases, caches and accounts that do not exist."""
    for name, application in topology.applications.items():
        yield from account_problems(("applications", name, "databases"), application.databases, topology.databases)
        yield from account_problems(("applications", name, "caches"), application.caches, topology.caches)


def account_problems(
    path: FieldPath, used: Mapping[str, str | None], entries: Mapping[str, Database | Cache]
) -> Iterator[Problem]:
    """Report each entry of `used` that names no entry of a section, or no account of that entry."""
    for name, account in used.items():
        if (entry := entries.get(name)) is None:
            yield missing_entry((*path, name), name, str(path[-1]), entries)
        elif account is None and (entry.accounts or entry.engine != "memcached"):
            hint = f"name one of: {', '.join(entry.accounts)}" if entry.accounts else "add one to its `accounts`"
            yield Problem((*path, name), f"{name} accepts only clients with an account", hint)
        elif account and account not in (entry.account_names if isinstance(entry, Cache) else entry.accounts):
            hint = did_you_mean(account, entry.accounts) or f"add it under {path[-1]}.{name}.accounts"
            yield Problem((*path, name), f'{name} has no account "{account}"', hint)


def missing_entry(path: FieldPath, name: str, section: str, entries: Mapping[str, object]) -> Problem:
    """Return the problem that a section has no entry of this name."""
    return Problem(path, f'there is no "{name}" under {section}', did_you_mean(name, entries) or "add it")


def shares_are_mounted(topology: Topology) -> Iterator[Problem]:
    """Report shares that do not exist, or that a node of the application does not mount."""
    for name, application in topology.applications.items():
        for index, share in enumerate(application.shares):
            path: FieldPath = ("applications", name, "shares", index)
            if share not in topology.shares:
                yield missing_entry(path, share, "shares", topology.shares)
                continue
            mounting = topology.shares[share].mounting_nodes
            if nodes := [node for node in application.nodes if node not in mounting]:
                message = f"{share} is not mounted on {', '.join(nodes)}"
                yield Problem(path, message, f"add them to shares.{share}.mount.nodes")


def variable_names_are_distinct(topology: Topology) -> Iterator[Problem]:
    """Report the databases NAME and NAME-read in one application. Both would set DATABASE_NAME_READ_PORT."""
    for name, application in topology.applications.items():
        for database in application.databases:
            if (other := f"{database}-read") in application.databases:
                message = f"{database} and {other} would set the same environment variable"
                yield Problem(("applications", name, "databases", other), message, "use two applications")


def restarted_units_are_the_users(cluster: Cluster) -> Iterator[Problem]:
    """Report units under `restart` that `cluster` itself runs."""
    for name, application in cluster.topology.applications.items():
        own = {row.unit for node in application.nodes for row in cluster.restartable_units(node)}
        for index, unit in enumerate(application.restart):
            if unit.startswith("cluster-") or unit.removesuffix(".service") in own:
                hint = "remove it; PHP scripts read the settings at each request"
                yield Problem(("applications", name, "restart", index), f"`cluster` manages {unit}", hint)


RULES = (accounts_exist, shares_are_mounted, variable_names_are_distinct)
