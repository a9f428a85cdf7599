"""Memory and processor time of the monitoring on a node, including child processes.

Memory is the proportional set size (proc(5)): shared memory is divided among the processes that use it.
"""

import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from statistics import mean

from ..conftest import Stack

SERVER_MEGABYTES, NODE_MEGABYTES, NODE_PERCENT = 300, 40, 1.0  # limits
SERVER_UNITS = ("prometheus", "prometheus-alertmanager", "prometheus-blackbox-exporter")
EXPORTER_UNITS = ("prometheus-node-exporter", "prometheus-mysqld-exporter", "cluster-metrics")
TICKS = 100  # clock ticks per second, the unit of processor time in proc(5)
SAMPLES = 10  # number of measurements of memory
MEASURE = f"""for unit in {" ".join((*SERVER_UNITS, *EXPORTER_UNITS))}; do
id=$(systemctl show -P MainPID $unit)
[ "${{id:-0}}" = 0 ] || echo $unit $(cat /dev/null $(grep -l "/$unit[.]service$" /proc/[0-9]*/cgroup 2>/dev/null \
| sed s/cgroup/smaps_rollup/) 2>/dev/null | awk '/^Pss:/ {{held += $2}} END {{print held + 0}}') \
$(cut -d ' ' -f 14-17 /proc/$id/stat)
done"""


@dataclass(frozen=True)
class Cost:
    """Average resource use of a program with its child processes.

    Attributes:
        megabytes: Memory in use.
        percent: Processor time, in percent of one core.
    """

    node: str
    unit: str
    megabytes: float
    percent: float


def measure_costs(stack: Stack, nodes: Sequence[str], seconds: float) -> tuple[Cost, ...]:
    """Return the resource use of all monitoring programs on `nodes`, measured over `seconds`."""

    def take_sample(node: str) -> dict[str, tuple[float, float, float]]:
        rows, now = (line.split() for line in stack.on(node, MEASURE).splitlines()), time.monotonic()
        return {unit: (int(memory) / 1024, sum(map(int, used)) / TICKS, now) for unit, memory, *used in rows}

    samples = []
    with ThreadPoolExecutor() as pool:
        for _ in range(SAMPLES):
            samples.append(dict(zip(nodes, pool.map(take_sample, nodes), strict=True)))
            time.sleep(seconds / SAMPLES)
        samples.append(dict(zip(nodes, pool.map(take_sample, nodes), strict=True)))
    before, after = samples[0], samples[-1]
    return tuple(
        Cost(
            node,
            unit,
            mean(sample[node][unit][0] for sample in samples),
            100 * (used - before[node][unit][1]) / (at - before[node][unit][2]),
        )
        for node, units in after.items()
        for unit, (_, used, at) in units.items()
    )


def node_total(
    all_costs: Sequence[Cost], node: str, units: Sequence[str] = (*SERVER_UNITS, *EXPORTER_UNITS)
) -> tuple[float, float]:
    """Return the megabytes and the percent of a core of all monitoring programs on a node."""
    rows = [cost for cost in all_costs if cost.node == node and cost.unit in units]
    return sum(cost.megabytes for cost in rows), sum(cost.percent for cost in rows)
