"""Track the faults that a drill has injected.

Ending a fault can mean booting a node, and booting nodes sometimes wait for each other. So all faults are ended in
parallel.
"""

from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from types import TracebackType
from typing import Any

from cluster_cli.control.faults import NO_POWER, ROWS_DELETED, Victim
from cluster_cli.operations.drills import deleted_rows, node_fault
from cluster_cli.operations.drills.guard import Guard
from cluster_cli.operations.drills.undo import Leftover
from cluster_cli.runs.run import Run


class ActiveFaults:
    """A context manager that ends all added faults when the `with` block exits."""

    def __init__(self, run: Run, guard: Guard) -> None:
        self.run, self.guard = run, guard
        self.leftovers: dict[str, Leftover] = {}  # by node

    def __enter__(self) -> "ActiveFaults":
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        with ThreadPoolExecutor(max(1, len(self.leftovers))) as pool:
            list(pool.map(self.end, list(self.leftovers)))

    def end(self, node: str) -> None:
        """End the fault on a node immediately."""
        self.guard.undo(node, self.leftovers.pop(node))

    def add(self, victim: Victim, request: Mapping[str, Any], seconds: float) -> float:
        """Inject a fault on a node, and return the Unix time at which it began."""
        if request["fault"] == ROWS_DELETED:
            return deleted_rows.delete_rows(victim)
        node = victim.host.name
        without_power, has_switch = request["fault"] == NO_POWER, victim.workspace.topology.traits.has_power_switch
        if has_switch or not without_power:  # without a switch, the machine crashes and boots again by itself
            leftover = {"what": "start" if without_power else "end", "node": node}
            self.guard.expect(node, leftover)
            self.leftovers[node] = leftover
        if has_switch and without_power:
            return node_fault.cut_power(victim)
        return node_fault.start_fault(victim, request, seconds)
