"""The three-tier example at a closed site: the control machine is a network namespace without any route out.

The site starts with the bundle and a topology. It has no image, no cache and no copy of the program.
"""

# Needs: podman

import json
import os
import shlex
from collections.abc import Iterator

import pytest

from cluster_cli.render.workspace import Workspace
from tests.figures import report
from tests.paths import ROOT

from .support.closed_site import Site, closed_site
from .support.command import cluster

SUBNET = "10.89.245.0/24"
EXAMPLE = (ROOT / "inventories/three-tier/topology.yml").read_text().replace("10.89.44.", SUBNET[:-4])
TOPOLOGY = EXAMPLE.replace("name: three-tier", "name: e2e-closed") + "system: {bundle: software.tar}\n"
# The node image has nearly all packages of the example. It lacks these.
EXTENDED = TOPOLOGY.replace("{bundle:", "{packages: [jq], bundle:") + (
    "caches: {pages: {engine: redis, nodes: [db1, db2, db3]}}\n"
)
REPOSITORY = "/var/lib/cluster-bundle"

pytestmark = pytest.mark.skipif(os.getuid() != 0, reason="a network namespace needs root")


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    folder = tmp_path_factory.mktemp("closed")
    (folder / "topology.yml").write_text(EXTENDED)
    built = cluster("bundle", folder, timeout=1200)
    assert built.code == 0, built
    report("time for the bundle of the three-tier example", built.seconds, "s")
    report("size of that bundle", (folder / "software.tar").stat().st_size / 1e6, "MB")
    with closed_site(folder, "e2e-closed") as closed:
        yield closed


def test_the_example_comes_up(site: Site) -> None:
    site.up(TOPOLOGY)
    assert site.up(TOPOLOGY, "--no-verify")["changed"] == 0


def test_no_route_leaves_the_site(site: Site) -> None:
    """The nodes' only gateway is the control machine, whose only links are the lab's bridge and its ports."""
    routes = json.loads(site.run("ip -json -4 route show"))
    assert [route["dst"] for route in routes] == [SUBNET]
    links = json.loads(site.run("ip -json link"))
    assert {link.get("master", link["ifname"]) for link in links} == {"lo", routes[0]["dev"]}
    assert [link["ifname"] for link in json.loads(site.on("db1", "ip -json link"))] == ["lo", "eth0"]


def test_packages_that_the_image_lacks_have_the_recorded_versions(site: Site) -> None:
    site.on("db1", "command -v jq || command -v redis-server || exit 1", code=1)
    site.up(EXTENDED)
    recorded = json.loads(site.run("cluster bundle --check -o json"))["repositories"]["trixie"]["packages"]
    for name in ("jq", "redis-server", "liblzf1"):
        assert site.on("db1", f"dpkg-query -Wf '${{Version}}' {name}") == recorded[name]


def test_a_machine_without_any_package_could_install_each_role(site: Site) -> None:
    for host in Workspace.open(site.folder).inventory.hosts:
        options = "--simulate --no-install-recommends -o Dir::State::status=/dev/null -o Dir::Cache::pkgcache="
        plan = site.on(host.name, f"apt-get install {options} {shlex.join(host.vars['base_packages'])}")
        assert "Inst libc6 " in plan
    assert "http" not in site.on("db1", "apt-get update --print-uris")


def test_full_repairs_the_copy_on_a_node(site: Site) -> None:
    site.on("web1", f"cd {REPOSITORY}; echo x >>$(ls jq_*); touch old_1_all.deb")
    site.up(EXTENDED, "--full --only base --node web1 --no-verify")
    site.on("web1", f"cd {REPOSITORY}; sha256sum --check --quiet SHA256SUMS; test ! -e old_1_all.deb")


def test_an_older_package_is_named_and_upgraded(site: Site) -> None:
    repack = "dpkg-deb -R jq_*.deb /tmp/jq; sed -i 's/^Version:.*/Version: 0.1/' /tmp/jq/DEBIAN/control"
    site.on("web1", f"cd {REPOSITORY}; {repack}; dpkg-deb -b /tmp/jq; dpkg -i /tmp/jq.deb; rm SHA256SUMS")
    assert "other versions of" in site.run("cluster up --only base --node web1 --no-verify")
    site.run("cluster upgrade --all --node web1 --yes")
    assert site.on("web1", "dpkg-query -Wf '${Version}' jq") != "0.1"


def test_a_topology_that_needs_more_is_refused(site: Site) -> None:
    (site.folder / "topology.yml").write_text(EXTENDED.replace("[jq]", "[jq, tree]"))
    assert "it lacks the package tree" in site.run("cluster up", code=2)


def test_a_node_returns_to_its_own_sources(site: Site) -> None:
    site.up(EXTENDED.replace(", bundle: software.tar", ""), "--only base --node web1 --no-verify")
    site.on("web1", f"test ! -e {REPOSITORY}")
    assert "http" in site.on("web1", "apt-get update --print-uris")
