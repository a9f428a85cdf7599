"""`cluster validate` accepts a service on a system, or refuses it with the reason and a next step."""

import pytest

from cluster_cli.contract.connection import NO_PATHS
from cluster_cli.platforms import PLATFORMS
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.hosts import render
from cluster_cli.render.load import TopologyError, parse
from cluster_cli.render.systems import check_roles_run_on_systems
from cluster_cli.topology.model import Topology
from tests.paths import ROOT

EXAMPLES = sorted((ROOT / "tests/conformance/examples").glob("*.yml"))
EL, NODES = {"el9", "el10"}, "[a, b, c]"
# A section, and the systems that refuse it.
SECTIONS = {
    "web: {shop: {nodes: NODES, engine: apache, root: /srv, php: {extensions: [mysql]}}}": set(),
    "databases: {main: {nodes: NODES}}\nbackup: {nodes: [d]}": set(),
    "databases: {main: {nodes: NODES, engine: mysql, mode: group_replication}}": {"noble"},
    "databases: {main: {nodes: NODES, engine: mysql, mode: replication}}": {"noble"},
    "databases: {main: {nodes: NODES}}\nmonitoring: {nodes: [debian], receivers: none}": EL,
    "monitoring: {nodes: [debian], receivers: none}": set(),
    "monitoring: {nodes: [a], receivers: none}": EL,
    "caches: {queue: {nodes: NODES}}": EL,
    "caches: {queue: {nodes: NODES, engine: valkey}}": {"bookworm", "noble", *EL},
    "caches: {pages: {nodes: NODES, engine: memcached}}": EL,
    "coordination: {locks: {nodes: NODES}}": EL,
    "coordination: {locks: {nodes: NODES, engine: zookeeper}}": EL,
    "shares: {files: {nodes: NODES, mount: {nodes: [d], path: /srv/files}}}": EL,
}


def topology(release: str, section: str, system: str = "") -> Topology:
    nodes = ", ".join(f"{name}: {{address: 192.0.2.{i}}}" for i, name in enumerate("abcd", 1))
    return parse(f"""
name: shop
provider: existing
network: {{subnet: 192.0.2.0/24}}
system: {{release: {release}, {system}}}
nodes: {{{nodes}, debian: {{address: 192.0.2.9, release: trixie}}}}
{section.replace("NODES", NODES)}
""")


@pytest.mark.parametrize("section", SECTIONS)
def test_each_system_runs_or_refuses_a_service(section: str) -> None:
    refusing = set()
    for release, platform in PLATFORMS.items():
        try:
            render(topology(release, section), NO_PATHS)
        except TopologyError as error:
            refusing.add(release)
            assert all(platform.title in problem.message and problem.hint for _, problem in error.problems)  # noqa: PT017
    assert refusing == SECTIONS[section]


@pytest.mark.parametrize("release", ["noble", "el10"])
def test_whatever_is_accepted_can_be_rendered(release: str) -> None:
    """The examples of the conformance suite have every role of every service."""
    seen: set[str] = set()
    for path in EXAMPLES:
        example = parse(path.read_text())
        changed = example.model_copy(update={"lab": example.lab.model_copy(update={"release": release})})
        if example.traits.builds_images and not list(check_roles_run_on_systems(cluster_of(changed))):
            seen.update(role for host in render(changed, NO_PATHS).hosts for role in host.groups)
    assert {"galera", "haproxy", "web", "backup"} <= seen


def test_the_refusal_names_the_way_out() -> None:
    mysql = "databases: {main: {nodes: NODES, engine: mysql, mode: replication}}"
    with pytest.raises(TopologyError, match=r"a, b, c cannot run replication: .* only 8.0 \(add a repository"):
        topology("noble", mysql)
    repository = "repositories: {new: {uri: 'file:/srv', suite: ./, signed_by: key.asc}}"
    topology("noble", mysql, repository)


def test_a_repository_does_not_make_a_service_supported() -> None:
    repository = "repositories: {new: {uri: 'file:/srv', signed_by: key.asc, nodes: [a, b, c, d]}}"
    with pytest.raises(TopologyError, match=r"etcd: .* does not support it on .* 10 \(.*`release: trixie`"):
        topology("el10", "coordination: {locks: {nodes: NODES}}", repository)
