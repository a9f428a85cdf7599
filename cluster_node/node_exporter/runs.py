"""Collect metrics of the last runs of `cluster`.

The machine on which `cluster` runs sends a record of each run to the monitoring nodes, which store the record.
"""

from collections.abc import Iterator, Mapping
from typing import Any

from cluster_node.base.files import read_json
from cluster_node.base.metrics import Sample


def rows(path: str) -> list[Sample]:
    """Return the metrics of all stored runs, or [] if the file is missing or has an unknown format."""
    try:
        return [row for run in read_json(path) for row in run_rows(run)]
    except (OSError, ValueError, LookupError, TypeError):
        return []


def run_rows(run: Mapping[str, Any]) -> Iterator[Sample]:
    """Yield the metrics of a run. Drop unprintable characters, which would make the whole file invalid."""
    import datetime  # imported only when needed, because the import is slow

    names = ("run", "verb", "about", "who", "result")
    labels = {name: "".join(filter(str.isprintable, run[name])) for name in names}
    started = datetime.datetime.fromisoformat(run["started"]).timestamp()
    yield "run_started_timestamp_seconds", labels, f"{started:.0f}"
    yield "run_changed", {"run": labels["run"]}, int(run["changed"])
    if run["seconds"] is not None:
        yield "run_seconds", {"run": labels["run"]}, float(run["seconds"])
