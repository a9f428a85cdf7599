"""The last drills of a cluster, for `cluster status`."""

import json
from collections.abc import Iterable, Iterator, Mapping
from itertools import islice
from pathlib import Path
from typing import Any

from cluster_cli.runs.history import rundir

RECENT = 5
FILE = "drills.json"
VERDICTS = {"ok": "passed", "failed": "failed"}  # the verdict for each result of a run
Row = dict[str, str]


def last_drills(state: Path, runs: Iterable[Mapping[str, Any]]) -> list[Row]:
    """Return the last drills with their verdicts, the newest first.

    Args:
        state: The cluster's state directory, which has the runs of this machine.
        runs: The runs that the monitoring nodes know. They include runs of other control machines, but have only
            one verdict for a whole run.
    """
    own = [run for run in rundir.newest_first(state) if run.verb == "drill"]
    names = {run.name for run in own}
    others = (run for run in runs if run["verb"] == "drill" and run["run"] not in names)
    rows = [*islice((row for run in own for row in results(run.path / FILE)), RECENT), *map(foreign, others)]
    return sorted(rows, key=lambda row: row["began"], reverse=True)[:RECENT]


def results(path: Path) -> Iterator[Row]:
    """Yield the drills of a run, the newest first. Yield nothing if the run ended before its first result."""
    try:
        drills = json.loads(path.read_text(encoding="utf-8"))["drills"]
    except (OSError, ValueError):
        return
    for row in reversed(drills):
        yield {key: row[key] for key in ("drill", "verdict", "began")}


def foreign(run: Mapping[str, Any]) -> Row:
    """Return the row for a drill run that another control machine started."""
    return {"drill": run["about"], "verdict": VERDICTS.get(run["result"], run["result"]), "began": run["started"]}
