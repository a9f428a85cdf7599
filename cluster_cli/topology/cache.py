"""Cache the results of functions for each topology. This is safe because a topology is immutable."""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import TYPE_CHECKING, Any, Concatenate
from weakref import finalize

if TYPE_CHECKING:
    from cluster_cli.topology.model import Topology


_results: dict[int, dict[Any, Any]] = {}  # the key is `id(topology)`; an entry is deleted with its topology


def cached_per_topology[**P, R](
    function: Callable[Concatenate[Topology, P], R],
) -> Callable[Concatenate[Topology, P], R]:
    """Return the function with a cache, so that it runs once for each topology and set of arguments.

    All callers get the same result object, and must not change it. The result must not refer to the topology,
    because the topology would then never be freed.
    """

    @wraps(function)
    def cached(topology: Topology, /, *args: P.args, **kwargs: P.kwargs) -> R:
        results, key = results_of(topology), (function, args, *kwargs.items())
        if key not in results:
            results[key] = function(topology, *args, **kwargs)
        result: R = results[key]
        return result

    return cached


def results_of(topology: Topology) -> dict[Any, Any]:
    """Return the cached results of a topology. They are deleted together with the topology."""
    if id(topology) not in _results:
        _results[id(topology)] = {}
        finalize(topology, _results.pop, id(topology)).atexit = False
    return _results[id(topology)]
