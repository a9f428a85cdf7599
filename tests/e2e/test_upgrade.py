"""`cluster upgrade` installs updates, and `cluster node replace` replaces a node, while clients are served."""

from .conftest import Stack
from .support.client import Load
from .support.command import cluster
from .support.package_updates import FIRST, HELD, REMOVE, WITHOUT_DEBIAN, install_script, offer_script


def package_versions(stack: Stack) -> str:
    return stack.on("web1", f"dpkg-query --show --showformat '${{Version}} ' {FIRST} {HELD}").strip()


def test_clients_notice_neither_updates_nor_a_new_machine(four_nodes: Stack) -> None:
    stack = four_nodes
    stack.settle()
    virtual_ip = str(stack.workspace.topology.load_balancers["edge"].virtual_ips[0].address)
    stack.on("web1", WITHOUT_DEBIAN + install_script("1") + offer_script("2"))
    with Load(virtual_ip, clients=2, pause=0.1) as load:
        done = cluster("upgrade", FIRST, "-n", "web1", "-C", stack.folder, "-y", "-o", "json")
        assert (done.code, package_versions(stack)) == (0, "2 1"), done
        stack.on("web1", offer_script("3", script="exit 1"))
        failed = cluster("upgrade", FIRST, HELD, "-n", "web1", "-C", stack.folder, "-y")
        assert (failed.code, package_versions(stack)) == (1, "2 1"), failed
        assert "web1  was rolled back and is healthy" in failed.err, failed
        stack.on("web1", REMOVE)
        before = stack.on("web2", "cat /etc/machine-id")
        replaced = cluster("node", "replace", "web2", "-C", stack.folder, "-y")
        assert replaced.code == 0, replaced
        assert stack.on("web2", "cat /etc/machine-id") != before
        load.good.clear()
        load.run(1)
        assert load.good.keys() >= {"web1", "web2"}
    assert not load.bad
