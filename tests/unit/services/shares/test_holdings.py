"""An edit that would hide the files of a share is named."""

import pytest

from cluster_cli.contract.holdings import losses_between
from cluster_cli.render.load import parse
from cluster_cli.services.shares.holdings import holdings

TEXT = """\
name: shop
provider: podman
lab: {release: trixie}
nodes:
  fs[1:6]: {disks: {a: {size: 4g}}, osd_disks: [/dev/disk/by-id/lab-a]}
time: {servers: [fs1, fs2]}
ceph: {monitors: ["fs[1:3]"], managers: [fs1, fs2], osds: ["fs[1:6]"], metadata_servers: [fs1, fs2]}
shares:
  scans: {engine: cephfs, mount: {path: /srv/scans, nodes: [fs2]}}
  uploads: {nodes: [fs1, fs2, fs3], mount: {path: /srv/uploads, nodes: [fs1, fs4]}}
"""


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("uploads: {", "files: {", ["shares.uploads"]),
        ("scans: {", "files: {", ["shares.scans"]),
        ("nodes: [fs1, fs2, fs3]", "engine: cephfs", ["shares.uploads.engine"]),
        ("engine: cephfs", "nodes: [fs1, fs2, fs3]", ["shares.scans.engine"]),
        ("[fs1, fs2, fs3]", "[fs4, fs5, fs6]", ["shares.uploads.nodes"]),
        ("/srv/uploads", "/srv/files", ["shares.uploads.mount.path"]),
        ("[fs1, fs2, fs3]", "[fs4, fs2, fs3]", []),
        ("[fs1, fs4]", "[fs1]", []),
    ],
)
def test_the_losses_of_an_edit(old, new, expected):
    losses = losses_between(holdings(parse(TEXT)), holdings(parse(TEXT.replace(old, new))))
    assert [loss.name for loss in losses] == expected
