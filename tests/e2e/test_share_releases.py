"""GlusterFS of Debian 12 and of Debian 13 work in one pool, as during an upgrade in place."""

from collections.abc import Iterator

import pytest

from .conftest import KEPT_LABS_DIR, Stack, bring_up, lab_folder, remove_lab
from .support.command import cluster, wait_for
from .support.lean import without_hardening

OLD_NODES, NEW_NODE = ("fs1", "fs2"), "fs3"
SHARES = ("uploads", "thumbs", "scans", "mail")  # the most that a node can store
TOPOLOGY = """\
name: e2e-share-releases
provider: podman
network: {subnet: 10.89.217.0/24}
nodes: {"fs[1:2]": {}, fs3: {release: trixie}}
shares:
""" + "".join(f"  {name}: {{nodes: ['fs[1:3]'], mount: {{path: /srv/{name}, nodes: [fs2]}}}}\n" for name in SHARES)
PATIENCE = 180
WRITER = "while :; do date | dd of=/srv/uploads/log conv=fsync status=none; sleep 0.2; done"  # ends at an error


@pytest.fixture(scope="module")
def stack(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """`up` refuses to create such a pool, so the nodes pose as servers that were set up before."""
    folder = lab_folder(tmp_path_factory.mktemp("share-releases", numbered=False))
    try:
        lab = Stack(folder, bring_up(folder, without_hardening(TOPOLOGY)))
        assert "another release of GlusterFS" in lab.first.out + lab.first.err, lab.first
        for node in (*OLD_NODES, NEW_NODE):
            lab.on(node, "mkdir -p /etc/cluster; echo {} >/etc/cluster/glusterfs.json")
        done = cluster("up", folder, timeout=1200)
        assert done.code == 0, done
        yield lab
    finally:
        if not KEPT_LABS_DIR:
            remove_lab(folder)


def has_all_files(stack: Stack, node: str, name: str) -> bool:
    """Return whether all bricks of a node listen, and have a file."""
    listening = stack.on(node, "ss -Hlntp").count("glusterfsd")
    found = stack.on(node, f"ls /var/lib/cluster-shares/*/brick/{name} 2>/dev/null; true").split()
    return listening == len(found) == len(SHARES)


def write_to_all_shares(stack: Stack, name: str) -> None:
    stack.on("fs2", "; ".join(["set -e", *(f"echo {name} >/srv/{share}/{name}" for share in SHARES)]))


@pytest.mark.parametrize("node", [NEW_NODE, OLD_NODES[0]])
def test_a_node_returns_with_all_its_bricks(stack: Stack, node: str) -> None:
    """An old node also misses a change of the shares. GlusterFS then starts all its bricks at the same time."""
    stack.on(node, "systemctl stop glusterd")
    for share in SHARES if node in OLD_NODES else ():
        stack.on("fs2", f"gluster --mode=script volume set {share} user.absent {node}")
    write_to_all_shares(stack, node)
    stack.on(node, "systemctl start glusterd", PATIENCE)
    wait_for("all bricks to run and heal", lambda: has_all_files(stack, node, node), PATIENCE, every=1)
    assert "Rejected" not in stack.on(node, "gluster peer status")
    stack.settle(PATIENCE)


def test_up_repairs_a_rejected_node(stack: Stack) -> None:
    """The nodes with GlusterFS 10 get the definition that this release writes by itself."""
    for node in (NEW_NODE, *OLD_NODES):
        stack.on(node, "systemctl stop glusterd")
    for node in OLD_NODES:
        stack.on(node, "echo nfs.disable=on >>/var/lib/glusterd/vols/uploads/info")
    for node in (*OLD_NODES, NEW_NODE):
        stack.on(node, "systemctl start glusterd", PATIENCE)
    wait_for("the rejection", lambda: stack.on(NEW_NODE, "gluster peer status").count("Rejected") == 2, PATIENCE)
    for node in OLD_NODES:
        wait_for("the other bricks", lambda node=node: has_all_files(stack, node, NEW_NODE), PATIENCE, every=1)
    wait_for("a write", lambda: stack.on("fs2", "touch /srv/uploads/log && echo done; true"), PATIENCE, every=1)
    stack.on("fs2", f"systemd-run -q --unit=writer sh -ec '{WRITER}'")
    done = cluster("up", stack.folder, timeout=600)
    assert done.code == 0, done
    stack.on("fs2", "systemctl is-active writer && systemctl stop writer")
    write_to_all_shares(stack, "repaired")
    wait_for("all bricks to get a file", lambda: has_all_files(stack, NEW_NODE, "repaired"), PATIENCE, every=1)
    assert all("Rejected" not in stack.on(node, "gluster peer status") for node in (*OLD_NODES, NEW_NODE))


def test_up_repairs_a_node_whose_definition_differs(stack: Stack) -> None:
    change = "echo user.only-here=yes >>/var/lib/glusterd/vols/uploads/info"
    stack.on("fs1", f"systemctl stop glusterd; {change}; systemctl start glusterd", PATIENCE)
    wait_for("the rejection", lambda: stack.on("fs1", "gluster peer status").count("Rejected") == 2, PATIENCE)
    done = cluster("up", stack.folder, "--only", "shares", timeout=600)
    assert done.code == 0, done
    assert "Rejected" not in stack.on("fs1", "gluster peer status")
