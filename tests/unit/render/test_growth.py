"""The cost of validating, rendering and writing an inventory grows in proportion to the number of nodes."""

import cProfile

from cluster_cli.render.hosts import render
from cluster_cli.render.inventory_file import text
from cluster_cli.render.rules import broken_rules, completed
from cluster_cli.topology.syntax import read
from cluster_cli.topology.validation import valid_parts
from tests.connections import ACCESS
from tests.unit.render.fleet import fleet


def work(count: int) -> tuple[int, int]:
    """Return the number of function calls for a topology of `count` nodes, and the size of its inventory."""
    topology = valid_parts(read(fleet(count, step=3, each=50))[0].plain).topology
    assert topology
    with cProfile.Profile(subcalls=False, builtins=False) as profile:
        assert list(broken_rules(topology)) == []
        size = len(text(render(completed(topology), ACCESS)))
    return sum(entry.callcount for entry in profile.getstats()), size


def test_work_grows_with_the_number_of_nodes() -> None:
    work(40)  # warm up: the first call does extra one-time work
    (calls, size), (more_calls, more_size) = work(50), work(100)
    assert more_calls < 2 * calls
    assert more_size < 2 * size
