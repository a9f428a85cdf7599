"""List the software that a topology needs, and compare that list with a bundle."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from cluster_cli.base.bundle_file import Bundle
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.host import Host
from cluster_cli.contract.service import Cluster, Role
from cluster_cli.contract.software import Archive
from cluster_cli.operations.runners import program as runner
from cluster_cli.platforms import PLATFORMS, Platform
from cluster_cli.providers.loading import lab_image_kinds
from cluster_cli.render.workspace import Workspace
from cluster_cli.services import SERVICES
from cluster_cli.services.base.bundle_rules import check_bundle_can_hold

RUNNER_WHEELS = "runner-python"  # a directory of the bundle
MAX_NAMED = 8  # missing things in one message
PACKAGE_VARIABLES = ("base_packages", "backup_test_packages", "fencing_packages")


@dataclass(frozen=True)
class NodeNeeds:
    """The system packages of a node. `repositories` are items of the variable `base_repositories`."""

    platform: Platform
    repositories: tuple[Mapping[str, Any], ...]
    packages: frozenset[str]

    @property
    def key(self) -> str:
        """The name of the node's repository in a bundle."""
        return "+".join([self.platform.release, *sorted(row["name"] for row in self.repositories)])


@dataclass(frozen=True)
class Needs:
    """The software of a topology.

    Attributes:
        nodes: The packages of each node, and of the runners.
        images: The kinds of lab images.
    """

    nodes: Mapping[str, NodeNeeds]
    archives: frozenset[Archive]
    images: frozenset[str]
    has_runners: bool = False


def needs_of(workspace: Workspace) -> Needs:
    """Return what a bundle must hold. Raises ClusterError (exit 2) if no bundle can hold it."""
    system = workspace.topology.system.model_copy(update={"bundle": None})  # so that the nodes get repositories
    topology = workspace.topology.model_copy(update={"system": system})
    cluster = Cluster(topology, SERVICES)
    for problem in check_bundle_can_hold(cluster):
        where = f"{workspace.paths.topology}: {'.'.join(map(str, problem.path))}"
        raise ClusterError(problem.message, where=where, hint=problem.hint, code=Exit.USAGE)
    hosts = Workspace(topology, workspace.paths).render().hosts
    cluster = replace(cluster, access=replace(cluster.access, topology=str(workspace.paths.topology.absolute())))
    roles = {host.name: roles_of(cluster, host.name) for host in hosts}
    archives = (archive for own in roles.values() for role in own for archive in role.archives)
    runners = {"the runners": NodeNeeds(PLATFORMS[runner.RELEASE], (), frozenset(runner.PACKAGES))}
    return Needs(
        {host.name: node_needs(host, roles[host.name]) for host in hosts} | (runners if topology.runners else {}),
        frozenset(it for it in archives if not it.source.startswith("/")),  # local files belong to the topology
        frozenset(lab_image_kinds(topology) if topology.traits.builds_images else ()),
        bool(topology.runners),
    )


def roles_of(cluster: Cluster, node: str) -> list[Role]:
    """Return all roles of a node."""
    roles = [role for service in cluster.services for role in service.on_node(cluster, node)]
    for service in reversed(cluster.services):
        roles += service.on_node_last(cluster, node, tuple(roles))
    return roles


def node_needs(host: Host, roles: Sequence[Role]) -> NodeNeeds:
    """Return the packages that the roles may install on a node."""
    platform = host.platform
    neutral = [
        *(name for role in roles for name in (*role.packages, *role.later_packages)),
        *(role for role in host.groups if "{}" not in "".join(platform.packages.get(role, ["{}"]))),
    ]
    listed = (name for variable in PACKAGE_VARIABLES for name in host.vars.get(variable, ()))
    repositories = filter(None, [*host.vars.get("base_repositories", ()), host.vars.get("grafana_repository")])
    return NodeNeeds(platform, tuple(repositories), frozenset([*platform.package_names(*neutral), *listed]))


def missing_from(bundle: Bundle, needs: Needs) -> Iterator[str]:
    """Yield what a topology needs and a bundle lacks."""
    contents = bundle.contents
    for node in needs.nodes.values():
        if repository := contents["repositories"].get(node.key):
            lacking = node.packages - {*repository["packages"], *repository["provided"]}
            yield from (f"the package {name}" for name in sorted(lacking))
        else:
            others = "".join(f" and the repository {row['name']}" for row in node.repositories)
            yield f"the packages of {node.platform.title}{others}"
    yield from sorted(f"the archive {row.key}" for row in needs.archives if row.key not in contents["archives"])
    if needs.has_runners and not any(name.startswith(f"{RUNNER_WHEELS}/") for name in bundle.checksums):
        yield "the Python packages of runners"
    yield from (f"the lab image {kind}" for kind in sorted(needs.images - contents["images"].keys()))


def require_fit(bundle: Bundle, needs: Needs) -> None:
    """Raise ClusterError (exit 2) if a bundle lacks something that the topology needs."""
    if missing := list(dict.fromkeys(missing_from(bundle, needs))):
        more = f", and {len(missing) - MAX_NAMED} more" if len(missing) > MAX_NAMED else ""
        raise ClusterError(
            "the bundle does not fit the topology",
            where=str(bundle.path),
            why=f"it lacks {', '.join(missing[:MAX_NAMED])}{more}",
            hint="run `cluster bundle` with this topology on a machine that reaches the package sources",
            code=Exit.USAGE,
        )
