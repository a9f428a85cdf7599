"""`cluster node` drains, removes and adds a web server, and no client notices it."""

from .conftest import Stack
from .support.client import Load
from .support.command import cluster, wait_for


def test_node_changes_fail_no_request(four_nodes: Stack) -> None:
    stack = four_nodes
    path = stack.folder / "topology.yml"
    before, address = path.read_text(), str(stack.workspace.topology.nodes["web2"].address)

    def change(action: str, *args: str) -> None:
        done = cluster("node", action, "web2", *args, "-C", stack.folder, "-y", "-o", "json")
        assert done.code == 0, done
        assert done.json["up"]["verify"]["failed"] == 0

    stack.settle()
    virtual_ip = str(stack.workspace.topology.load_balancers["edge"].virtual_ips[0].address)
    with Load(virtual_ip, clients=2, pause=0.1) as load:
        change("drain")
        load.good.clear()
        load.run(1)
        assert load.good.keys() == {"web1"}
        status = stack.status()
        assert status["healthy"], status["problems"]
        assert [name for name, row in status["nodes"].items() if row["drained"]] == ["web2"]
        change("remove")
        assert "web2" not in stack.lab.states()
        change("add", "--like", "web1", "--address", address)
        wait_for("web2 to serve requests", lambda: load.good["web2"], 60)
    assert not load.bad
    assert path.read_text() == before
    rerun = cluster("up", stack.folder, "--no-verify", "-o", "json")
    assert (rerun.code, rerun.json["changed"]) == (0, 0), rerun
