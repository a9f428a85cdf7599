"""Complete a topology, and validate it with each service's rules and the rules that span all services."""

from collections.abc import Iterator

from cluster_cli.contract.backed_up import covering_set, with_stores
from cluster_cli.contract.frontends import ServiceFrontend, frontend_problems, with_service_frontends
from cluster_cli.contract.service import Rule
from cluster_cli.contract.stores import DataStore
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.playbooks import check_playbook_stages
from cluster_cli.render.runners import check_runners
from cluster_cli.render.stores import declared_stores
from cluster_cli.render.systems import check_roles_run_on_systems
from cluster_cli.services import SERVICES
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem
from cluster_cli.topology.site_pairs import is_inherited, with_inherited_fields

RULES: tuple[Rule, ...] = tuple(rule for service in SERVICES for rule in service.rules)
RULES_ON_ALL = tuple(rule for service in SERVICES for rule in service.cluster_rules)
RULES_ON_ROLES = (check_roles_run_on_systems, *(rule for service in SERVICES for rule in service.role_rules))


def complete_topology(topology: Topology) -> Topology:
    """Return the topology with inherited fields and the services' additions filled in.

    If a service has two sites, the second site inherits fields from the first site. Services add frontends to the
    load balancers, and add stores to the backups.
    """
    return with_all_stores(with_all_frontends(with_inherited_fields(topology)))


@cached_per_topology
def declared_frontends(topology: Topology) -> tuple[ServiceFrontend, ...]:
    """Return the frontends of all services."""
    return tuple(frontend for service in SERVICES for frontend in service.frontends(topology))


def with_all_frontends(topology: Topology) -> Topology:
    """Return the topology with the frontends of all services. If there are none, return the same object."""
    return copy_with_frontends(topology) if declared_frontends(topology) else topology


@cached_per_topology
def copy_with_frontends(topology: Topology) -> Topology:
    """Return a copy of the topology with the frontends of all services."""
    return with_service_frontends(topology, declared_frontends(topology))


def with_all_stores(topology: Topology) -> Topology:
    """Return the topology with all services' stores in its backups. If there are none, return the same object."""
    return copy_with_stores(topology) if topology.backup and declared_stores(topology) else topology


@cached_per_topology
def copy_with_stores(topology: Topology) -> Topology:
    """Return a copy of the topology with the stores of all services."""
    return with_stores(topology, declared_stores(topology))


def check_requested_backups(topology: Topology) -> Iterator[Problem]:
    """Report stores with `backup: true` that have no backup node, or whose name a file set has."""
    for store in declared_stores(topology):
        if not (isinstance(store, DataStore) and store.backup):
            continue
        if topology.backup is None:
            message = f"there is no backup node for this {store.kind}"
            yield Problem((*store.place, "backup"), message, "add a section `backup` with `nodes`")
        elif store.name in topology.backup.files and not covering_set(topology, store):
            path: FieldPath = ("backup", "files", store.name)
            yield Problem(path, "a backed-up service already has this name", "choose another name")


def rule_violations(topology: Topology) -> Iterator[Problem]:
    """Yield every problem that the rules find. The nodes' roles can be computed only if there is no other."""
    if problems := list(declared_violations(topology)):
        yield from problems
        return
    cluster = cluster_of(complete_topology(topology))
    for rule in RULES_ON_ROLES:
        yield from rule(cluster)


def declared_violations(topology: Topology) -> Iterator[Problem]:
    """Yield the problems that the rules of the services find."""
    yield from dict.fromkeys(frontend_problems(topology, declared_frontends(topology)))
    yield from dict.fromkeys(check_requested_backups(topology))
    yield from check_playbook_stages(topology)
    yield from check_runners(topology)
    full_topology = complete_topology(topology)
    for rule in RULES:
        yield from (problem for problem in rule(full_topology) if not is_inherited(topology, problem.path))
    cluster = cluster_of(full_topology)
    for rule_on_all in RULES_ON_ALL:
        yield from rule_on_all(cluster)
