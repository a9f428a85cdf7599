"""Which stores are backed up, and under which names."""

import pytest

from cluster_cli.contract.backed_up import file_sets, has_one_copy
from cluster_cli.contract.service import Service
from cluster_cli.contract.stores import Directory
from cluster_cli.render.hosts import render
from cluster_cli.render.load import parse
from cluster_cli.render.picture import build_picture
from cluster_cli.render.stores import own_part, unsaved_rows
from cluster_cli.services import SERVICES
from cluster_cli.services.backup import variables
from cluster_cli.topology.model import Topology
from tests.connections import ACCESS
from tests.paths import ROOT

TEXT = """
name: shop
provider: podman
network: {subnet: 10.0.0.0/24}
nodes: {"n[1:3]": {}, bak1: {}}
databases: {main: {nodes: [n1, n2, n3]}}
shares:
  uploads: {nodes: [n1, n2, n3], mount: {path: /srv/uploads, nodes: [n1, n2]}%s}
"""


def topology(files: str = "", share: str = "") -> Topology:
    return parse(TEXT % share + f"backup: {{nodes: [bak1], files: {{{files}}}}}\n")


@pytest.mark.parametrize("service", SERVICES, ids=lambda service: service.name)
def test_each_data_folder_has_one_decision(service: Service) -> None:
    assert sorted((*service.backed_up, *service.not_backed_up)) == sorted(service.data_folders)
    assert all(service.not_backed_up.values())


def test_a_store_is_backed_up_unless_it_opts_out() -> None:
    assert (list(file_sets(topology())), unsaved_rows(topology())) == (["uploads"], [])
    without = topology(share=", backup: false")
    assert not file_sets(without)
    assert unsaved_rows(without) == [{"name": "uploads", "kind": "share", "why": "it has `backup: false`"}]
    assert [row["name"] for row in unsaved_rows(parse(TEXT % ""))] == ["main", "uploads"]


@pytest.mark.parametrize("path", ["/srv/uploads/shop", "/srv"])
def test_a_file_set_keeps_its_name(path: str) -> None:
    assert list(file_sets(topology(f"uploads: {{nodes: [n1], paths: [{path}]}}"))) == ["uploads", "uploads-share"]


@pytest.mark.parametrize("path", ["/srv/uploads", "/srv/uploads/*"])
def test_a_share_in_a_file_set_is_backed_up_once(path: str) -> None:
    covered = topology(f"mine: {{nodes: [n1, n2], paths: ['{path}']}}")
    assert list(file_sets(covered)) == ["mine"]
    assert has_one_copy(covered, file_sets(covered)["mine"])


@pytest.mark.parametrize(
    ("node", "path", "excludes"),
    [
        ("n1", "/var/lib/mysql", []),
        ("n1", "/var/lib", [("/var/lib/mysql",)]),
        ("bak1", "/var/lib/mysql", [()]),
        ("bak1", "/srv", [("/srv/cluster-backup",)]),
        ("bak1", "/srv/cluster-backup", []),
    ],
)
def test_data_with_its_own_backup_is_left_out(node: str, path: str, excludes: list[tuple[str, ...]]) -> None:
    disk = Directory(name="disk", place=(), nodes=(node,), paths=(path,))
    owner = next(service for service in SERVICES if service.name == "shares")
    assert [part.exclude for part in own_part(topology(), owner, disk)] == excludes


def test_a_store_on_the_only_backup_node_is_backed_up_and_named() -> None:
    monitoring = "monitoring: {nodes: [bak1], grafana: {}}\nbackup: {nodes: [%s]}\n"
    alone, two = (parse(TEXT.replace("bak1", '"bak[1:2]"') % "" + monitoring % n) for n in ("bak1", "bak1, bak2"))
    assert "grafana" in file_sets(alone)
    assert [row["name"] for row in unsaved_rows(alone) if "loss of bak1" in row["why"]] == ["grafana"]
    assert not [row for row in unsaved_rows(two) if row["name"] == "grafana"]


@pytest.mark.parametrize("choice", ["", ", backup: false"])
def test_a_backup_node_keeps_its_own_server(choice: str) -> None:
    services = f"coordination: {{a: {{nodes: [m1, m2, m3]}}, b: {{nodes: [n1, n2, bak1]{choice}}}}}\n"
    text = TEXT.replace("bak1", '"m[1:3]": {}, bak1') % "" + services + "backup: {nodes: [bak1]}\n"
    assert variables.test_server_vars(parse(text), "bak1")["backup_test_units"] == []


def test_a_store_is_drawn_with_the_group_that_has_it() -> None:
    drbd = parse((ROOT / "tests/golden/inventories/drbd.yml").read_text())
    picture = build_picture(drbd, render(drbd, ACCESS))
    sources = {link.source for link in picture.links if link.target == ("backup",)}
    assert sources
    assert sources <= {group.path for group in picture.groups}
