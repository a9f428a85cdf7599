"""Format the result of the comparison. Each time and each ratio is the median of the rounds."""

from collections.abc import Iterator, Sequence
from statistics import median

from tests.bench.rounds import KINDS, MISSING, NO_CHANGE, ONE_CHANGE, PRESENT, Round, Run
from tests.bench.tools import Cluster, Pyinfra, Shell

# For each line below the table: the kind of run of `cluster up`, and the run with which it is compared.
COMPARISONS = {
    "no change, compared with pyinfra": (NO_CHANGE, (NO_CHANGE, Pyinfra.name)),
    "one weight changed, compared with no change": (ONE_CHANGE, (NO_CHANGE, Cluster.name)),
    "first run with a lab's image, compared with the script that installs the packages": (
        PRESENT,
        (MISSING, Shell.name),
    ),
}


def format_table(rounds: Sequence[Round], tool_names: Sequence[str]) -> Iterator[str]:
    """Yield the lines of the result."""
    yield f"{'':20}{'elapsed time':>16}{'processor time':>18}"
    for kind in KINDS:
        yield kind
        for name in tool_names:
            wall, own = (format_cell(rounds, kind, name, field) for field in ("wall", "own"))
            yield f"  {name:18}{wall:>16}{own:>18}"
    yield "Processor time includes the nodes. The ratio to the shell script is in brackets."
    for text, (kind, other) in COMPARISONS.items():
        if values := ratios(rounds, (kind, Cluster.name), other, "wall"):
            yield f"{Cluster.name}, {text}: {median(values):.2f}"
    if any(usage.busy for usages in rounds for usage in usages.values()):
        yield "The machine was busy: other programs used more than a tenth of the processors."


def format_cell(rounds: Sequence[Round], kind: str, name: str, field: str) -> str:
    """Return a tool's time and its ratio to the shell script's time, or "-" if either was not measured."""
    times = [getattr(usages[kind, name], field) for usages in rounds if (kind, name) in usages]
    values = ratios(rounds, (kind, name), (kind, Shell.name), field)
    return f"{median(times):.1f} s ({median(values):.2f})" if values else "-"


def ratios(rounds: Sequence[Round], run: Run, other: Run, field: str) -> list[float]:
    """Return the ratio between the times of two runs, for each round in which both were measured."""
    return [
        getattr(usages[run], field) / getattr(usages[other], field)
        for usages in rounds
        if run in usages and other in usages
    ]
