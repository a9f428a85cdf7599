"""The cost of validating, rendering and writing an inventory grows in proportion to the number of nodes."""

import cProfile

from cluster_cli.render.hosts import render
from cluster_cli.render.inventory_file import format_inventory
from cluster_cli.render.rules import complete_topology, rule_violations
from cluster_cli.topology.syntax import read
from cluster_cli.topology.validation import valid_parts
from tests.connections import ACCESS
from tests.unit.render.fleet import fleet


def measure_cost(count: int) -> tuple[int, int]:
    """Return the number of function calls for a topology of `count` nodes, and the size of its inventory."""
    topology = valid_parts(read(fleet(count, step=3, per_shop=50))[0].plain).topology
    assert topology
    with cProfile.Profile(subcalls=False, builtins=False) as profile:
        assert list(rule_violations(topology)) == []
        size = len(format_inventory(render(complete_topology(topology), ACCESS)))
    return sum(entry.callcount for entry in profile.getstats()), size


def test_the_cost_grows_at_most_linearly_with_the_number_of_nodes() -> None:
    measure_cost(40)  # warm up: the first call does extra one-time work
    (calls, size), (more_calls, more_size) = measure_cost(50), measure_cost(100)
    assert more_calls < 2 * calls
    assert more_size < 2 * size
