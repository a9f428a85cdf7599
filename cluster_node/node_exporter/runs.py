"""Metrics of the last runs of `cluster`. Control machines store a record of each run on the monitoring nodes."""

from collections.abc import Iterator, Mapping
from typing import Any

from cluster_node.base.files import read_json
from cluster_node.node_exporter.metrics import Row


def rows(path: str) -> list[Row]:
    """Return the metrics of all stored runs; none if there is no file, or if another version wrote it."""
    try:
        return [row for run in read_json(path) for row in of_run(run)]
    except (OSError, ValueError, LookupError, TypeError):
        return []


def of_run(run: Mapping[str, Any]) -> Iterator[Row]:
    """Yield the metrics of a run. Unprintable characters are dropped, as one would invalidate the whole file."""
    import datetime  # imported only when needed, because the import is slow

    names = ("run", "verb", "about", "who", "result")
    labels = {name: "".join(filter(str.isprintable, run[name])) for name in names}
    began = datetime.datetime.fromisoformat(run["started"]).timestamp()
    yield "run_started_timestamp_seconds", labels, f"{began:.0f}"
    yield "run_changed", {"run": labels["run"]}, int(run["changed"])
    if run["seconds"] is not None:
        yield "run_seconds", {"run": labels["run"]}, float(run["seconds"])
