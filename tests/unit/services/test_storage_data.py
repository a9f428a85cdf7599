"""Which edits of disks, LUNs, images and DRBD are named as losses, and which of their file systems are stores."""

import pytest

from cluster_cli.contract.backed_up import stores_by_name
from cluster_cli.contract.holdings import losses_between
from cluster_cli.render.load import parse
from cluster_cli.services import SERVICES
from tests.conformance.edits import Edit

TEXT = """\
name: rack
provider: existing
network: {subnet: 192.0.2.0/24}
networks: {storage: {subnet: 198.51.100.0/24}}
system: {release: trixie}
nodes:
  n[1:3]: {address: 192.0.2.11, addresses: {storage: 198.51.100.11}, osd_disks: [/dev/vg0/ceph]}
  app:
    address: 192.0.2.14
    addresses: {storage: 198.51.100.14}
    mounts: {/srv/reports: {disk: /dev/vg0/reports}}
  t1: {address: 192.0.2.15, addresses: {storage: 198.51.100.15}}
  bak: {address: 192.0.2.16, addresses: {storage: 198.51.100.16}}
ceph:
  monitors: [n1, n2, n3]
  osds: [n1, n2, n3]
  images:
    archive: {size: 2g, mount: {node: app, path: /srv/archive}}
    wiki: {size: 1g}
san:
  target: {node: t1}
  luns:
    scans: {size: 1g, mount: {node: app, directory: /srv/scans}}
    mail: {size: 1g}
pacemaker:
  nodes: [n1, n2, n3]
  fencing: {sbd: {}}
  drbd:
    pages: {nodes: [n1, n2], disk: /dev/vg0/pages}
  groups:
    web: {filesystem: {drbd: pages, directory: /srv/web}}
    mail: {filesystem: {lun: mail, directory: /srv/mail}}
    wiki: {filesystem: {rbd: wiki, directory: /srv/wiki}}
backup: {nodes: [bak]}
"""


def holdings(text: str):
    topology = parse(text)
    return [holding for service in SERVICES for holding in service.holdings(topology)]


def losses(old: str, new: str) -> list[tuple[str, bool]]:
    return [(loss.name, loss.refused) for loss in losses_between(holdings(old), holdings(new))]


@pytest.mark.parametrize(
    ("field", "value", "name", "refused"),
    [
        ("nodes.app.mounts./srv/reports.disk", "/dev/vg0/other", "", False),
        ("ceph.images.archive.size", "1g", "", True),
        ("ceph.images.archive.mount.path", "/srv/other", "", False),
        ("ceph.images.archive.mount.type", "xfs", "", False),
        ("san.target.node", "bak", "san.target", False),
        ("san.luns.scans.size", "2g", "", True),
        ("san.luns.scans.mount.directory", "/srv/other", "", False),
        ("pacemaker.drbd.pages.disk", "/dev/vg0/other", "", False),
        ("pacemaker.groups.mail.filesystem.directory", "/srv/other", "", False),
        ("pacemaker.groups.mail.filesystem", {"device": "/dev/vg0/x", "directory": "/srv/mail"}, "", False),
    ],
)
def test_a_change_that_hides_data_is_named(field: str, value: object, name: str, refused: bool) -> None:
    assert losses(TEXT, Edit(set={field: value}).applied_to(TEXT)) == [(name or field, refused)]


@pytest.mark.parametrize("entry", ["ceph.images.archive", "san.luns.scans", "pacemaker.groups.wiki"])
def test_a_rename_is_named_once(entry: str) -> None:
    assert losses(TEXT, Edit(rename={entry: "other"}).applied_to(TEXT)) == [(entry, False)]


@pytest.mark.parametrize(
    ("field", "value"),
    [
        ("ceph.images.archive.size", "3g"),
        ("pacemaker.drbd.pages.disks", {"n2": "/dev/vg0/other"}),
        ("pacemaker.drbd.pages.nodes", ["n1", "n3"]),
        ("pacemaker.groups.web.service", "nginx"),
    ],
)
def test_a_change_that_carries_the_data_over_is_no_loss(field: str, value: object) -> None:
    assert losses(TEXT, Edit(set={field: value}).applied_to(TEXT)) == []


def backed_up(text: str) -> dict[str, tuple[str, tuple[str, ...]]]:
    return {name: (store.paths[0], store.nodes) for name, store in stores_by_name(parse(text)).items()}


def test_each_file_system_is_backed_up_where_it_can_be_mounted() -> None:
    assert backed_up(TEXT) == {
        "srv-reports": ("/srv/reports", ("app",)),
        "archive": ("/srv/archive", ("app",)),
        "scans": ("/srv/scans", ("app",)),
        "web": ("/srv/web", ("n1", "n2")),
        "mail": ("/srv/mail", ("n1", "n2", "n3")),
        "wiki": ("/srv/wiki", ("n1", "n2", "n3")),
    }


def test_each_can_opt_out() -> None:
    places = (
        *("nodes.app.mounts./srv/reports", "ceph.images.archive.mount", "san.luns.scans.mount"),
        *(f"pacemaker.groups.{name}.filesystem" for name in ("web", "mail", "wiki")),
    )
    assert backed_up(Edit(set={f"{place}.backup": False for place in places}).applied_to(TEXT)) == {}


def test_the_live_files_of_a_database_are_no_store() -> None:
    database = {"mode": "replication", "nodes": ["app", "n1"], "schemas": ["shop"]}
    edit = Edit(set={"databases.main": database, "san.luns.scans.mount.directory": "/var/lib/mysql"})
    assert "scans" not in backed_up(edit.applied_to(TEXT))


def test_the_disk_that_holds_the_luns_is_no_store() -> None:
    edit = Edit(set={"nodes.t1.mounts": {"/var/lib/cluster-san": {"disk": "/dev/vg0/luns"}}})
    assert backed_up(edit.applied_to(TEXT)) == backed_up(TEXT)
