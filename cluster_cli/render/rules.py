"""All validation rules for topologies: each service's own rules, and the rules that span all services."""

from collections.abc import Iterator

from cluster_cli.contract.frontends import ServiceFrontend, impossible_frontends, with_service_frontends
from cluster_cli.contract.service import Rule
from cluster_cli.contract.snapshots import Snapshots, with_snapshots
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.playbooks import misplaced_playbooks
from cluster_cli.services import SERVICES
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem
from cluster_cli.topology.site_pairs import is_inherited, with_inherited_fields

RULES: tuple[Rule, ...] = tuple(rule for service in SERVICES for rule in service.rules)
RULES_ON_ALL = tuple(rule for service in SERVICES for rule in service.rules_on_all)


def completed(topology: Topology) -> Topology:
    """Return the topology with the fields that second sites inherit, and what services add to it.

    Services add frontends to load balancers, and snapshots to the backups.
    """
    return with_all_snapshots(with_all_frontends(with_inherited_fields(topology)))


@cached_per_topology
def declared_frontends(topology: Topology) -> tuple[ServiceFrontend, ...]:
    """Return the frontends of all services."""
    return tuple(each for service in SERVICES for each in service.frontends(topology))


def with_all_frontends(topology: Topology) -> Topology:
    """Return the topology with the frontends of all services; the same object if no service declares one."""
    return copied_with_frontends(topology) if declared_frontends(topology) else topology


@cached_per_topology
def copied_with_frontends(topology: Topology) -> Topology:
    """Return a copy of the topology with the frontends of all services."""
    return with_service_frontends(topology, declared_frontends(topology))


def declared_snapshots(topology: Topology) -> tuple[Snapshots, ...]:
    """Return the snapshots of all services."""
    return tuple(each for service in SERVICES for each in service.snapshots(topology)) if topology.backup else ()


def with_all_snapshots(topology: Topology) -> Topology:
    """Return the topology with the snapshots of all services among its backups; the same object if none exist."""
    return copied_with_snapshots(topology) if declared_snapshots(topology) else topology


@cached_per_topology
def copied_with_snapshots(topology: Topology) -> Topology:
    """Return a copy of the topology with the snapshots of all services."""
    return with_snapshots(topology, declared_snapshots(topology))


def replaced_by_snapshots(topology: Topology) -> Iterator[Problem]:
    """Report file sets that have the same name as a backed-up service."""
    for each in declared_snapshots(topology):
        if topology.backup and each.name in topology.backup.files:
            path: FieldPath = ("backup", "files", each.name)
            yield Problem(path, "a service that is backed up has this name", "choose another name")


def broken_rules(topology: Topology) -> Iterator[Problem]:
    """Yield every problem that the rules find."""
    yield from dict.fromkeys(impossible_frontends(topology, declared_frontends(topology)))
    yield from replaced_by_snapshots(topology)
    yield from misplaced_playbooks(topology)
    whole = completed(topology)
    for rule in RULES:
        yield from (problem for problem in rule(whole) if not is_inherited(topology, problem.path))
    cluster = cluster_of(whole)
    for rule_on_all in RULES_ON_ALL:
        yield from rule_on_all(cluster)
