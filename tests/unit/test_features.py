"""Each service has each shared feature, or says why not. The program does what the table says."""

from ipaddress import IPv4Network
from typing import get_args

import pytest
import yaml

from cluster_cli.base.errors import ClusterError
from cluster_cli.commands.reference_features import WITH_MEMBERS, cell
from cluster_cli.contract.dashboards import declared_dashboards
from cluster_cli.contract.features import Feature
from cluster_cli.contract.service import no_items
from cluster_cli.contract.stores import DataStore
from cluster_cli.operations.bundles.needs import needs_of, roles_of
from cluster_cli.operations.drills.request import DrillRequest, run_drills
from cluster_cli.operations.rehearsal.applied import present_files, unpack
from cluster_cli.operations.rehearsal.twin import Twin
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.load import parse
from cluster_cli.render.workspace import Workspace
from cluster_cli.services import SERVICES
from tests.paths import ROOT

GOLDEN = ROOT / "tests/golden/inventories"
TOPOLOGIES = {path: parse(path.read_text()) for path in sorted(GOLDEN.glob("*.yml"))}
URL = "https://example.com"
ARRAY = {"portals": ["192.0.2.1", "192.0.2.2"], "iqn": "iqn.2020-01.com.example:a", "user": "a", "password": "b"}
LUN = {"wwid": "3" + "6" * 32, "mount": {"node": "n1", "directory": "/srv/files"}}
# For each gap that only some topologies have: an example, a section of it, and the fields that cause the gap.
CASES = {
    ("kubernetes", "bundle"): ("kubernetes", {"sources": {"programs": URL, "helm": URL}}),
    ("kubernetes", "rehearsal"): ("kubernetes", {"version": "1.39.0", "sources": {"programs": URL, "helm": URL}}),
    ("san", "rehearsal"): ("san", {"target": None, "array": ARRAY, "luns": {"files": LUN}}),
}


def gaps(feature):
    return [pytest.param(it, id=it.name) for it in WITH_MEMBERS if feature in it.cannot]


def with_service(service):
    found = {path: topology for path, topology in TOPOLOGIES.items() if any(service.members(topology))}
    assert found
    return found


def with_gap(service, feature, folder):
    if service.name == "san":
        sections = {
            "name": "shop",
            "network": {"subnet": "192.0.2.0/24"},
            "nodes": {"n1": {"address": "192.0.2.9"}},
            "san": {},
        }
    else:
        sections = yaml.safe_load((ROOT / f"tests/conformance/examples/{service.name}.yml").read_text())
    path, fields = CASES[service.name, feature]
    section = sections
    for key in path.split("."):
        section = section[key]
    section.update(fields)
    (folder / "topology.yml").write_text(yaml.safe_dump(sections))
    return Workspace.open(folder)


def twin_of(workspace, folder):
    unpack(present_files(workspace), folder, replacing={})
    twin = Twin(
        workspace.paths.topology, folder / "topology.yml", IPv4Network("10.200.0.0/24"), [workspace.topology]
    )
    return twin.write(workspace.topology, "twin.tar")


@pytest.mark.parametrize("service", WITH_MEMBERS, ids=lambda it: it.name)
def test_no_cell_is_empty(service):
    assert [feature for feature in get_args(Feature) if not cell(service, feature)] == [], "declare it in `cannot`"
    assert "runners" not in service.cannot, "add a test of the refusal"
    assert service.shown_in in {"", *(dashboard.name for dashboard in declared_dashboards(SERVICES))}
    assert not {"bundle", "rehearsal"} & {key for key, gap in service.cannot.items() if not gap.found_at}


@pytest.mark.parametrize("service", WITH_MEMBERS, ids=lambda it: it.name)
def test_software_that_is_no_package_has_an_upgrade_or_a_gap(service):
    path, topology = next(iter(with_service(service).items()))
    roles = (role for node in topology.nodes for role in roles_of(cluster_of(topology), node))
    has_archive = any(role.archives for role in roles if role.name in service.roles)
    assert has_archive == ("upgrade" in service.hooks or "upgrade" in service.cannot), path


@pytest.mark.parametrize("service", gaps("backup"))
def test_a_service_without_a_backup_has_no_store(service):
    stores = [store for topology in with_service(service).values() for store in service.stores(topology)]
    assert not service.backed_up
    assert not [store for store in stores if isinstance(store, DataStore)]


@pytest.mark.parametrize("service", gaps("drills"))
def test_a_drill_that_does_not_exist_gets_the_reason(service):
    assert service.drills is no_items
    workspace = Workspace(
        *next((it, Workspace.open(GOLDEN / "monitoring.yml").paths) for it in with_service(service).values())
    )
    with pytest.raises(ClusterError, match=service.cannot["drills"].reason):
        run_drills(workspace, DrillRequest(names=(service.name,)))


@pytest.mark.parametrize("service", gaps("bundle"))
def test_a_bundle_is_refused_with_the_reason(service, tmp_path):
    with pytest.raises(ClusterError, match=service.cannot["bundle"].reason):
        needs_of(with_gap(service, "bundle", tmp_path))


@pytest.mark.parametrize("service", gaps("rehearsal"))
def test_a_twin_is_refused_with_the_reason(service, tmp_path):
    with pytest.raises(ClusterError, match=service.cannot["rehearsal"].reason):
        twin_of(with_gap(service, "rehearsal", tmp_path), tmp_path / "twin")


@pytest.mark.parametrize("name", ["ceph", "mounts"])
def test_a_twin_of_machines_gets_disks_of_its_own(name, tmp_path):
    (tmp_path / "topology.yml").write_text((GOLDEN / f"{name}.yml").read_text())
    twin = twin_of(Workspace.open(tmp_path), tmp_path / "twin").topology
    devices = [use.device for service in SERVICES for use in service.disks(twin)]
    assert devices
    assert all(device.startswith("/dev/disk/by-id/lab-disk") for device in devices)
