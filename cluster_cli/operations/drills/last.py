"""Find the most recent drills of a cluster, for `cluster status`."""

import json
from collections.abc import Iterable, Iterator
from itertools import islice
from pathlib import Path

from cluster_cli.runs.history import rundir
from cluster_cli.services.monitoring.last_runs import RunRow

MAX_RECENT = 5
RESULTS_FILE = "drills.json"
VERDICTS = {"ok": "passed", "failed": "failed"}  # maps the result of a run to a drill verdict
Row = dict[str, str]


def last_drills(state: Path, runs: Iterable[RunRow]) -> list[Row]:
    """Return the most recent drills with their verdicts, newest first.

    Args:
        state: The cluster's state directory, which contains the runs that were started on this machine.
        runs: The runs that the monitoring nodes have recorded. These records include runs from other control
            machines. However, a record has only one verdict for the whole run, not one for each drill.
    """
    local_runs = [run for run in rundir.newest_first(state) if run.verb == "drill"]
    names = {run.name for run in local_runs}
    remote_runs = (run for run in runs if run["verb"] == "drill" and run["run"] not in names)
    rows = [
        *islice((row for run in local_runs for row in read_results(run.path / RESULTS_FILE)), MAX_RECENT),
        *map(remote_run_row, remote_runs),
    ]
    return sorted(rows, key=lambda row: row["began"], reverse=True)[:MAX_RECENT]


def read_results(path: Path) -> Iterator[Row]:
    """Yield the drills of a run, newest first. Yield nothing if the run ended before its first result."""
    try:
        drills = json.loads(path.read_text(encoding="utf-8"))["drills"]
    except (OSError, ValueError):
        return
    for row in reversed(drills):
        yield {key: row[key] for key in ("drill", "verdict", "began")}


def remote_run_row(run: RunRow) -> Row:
    """Return the row for a drill run that another control machine started."""
    return {"drill": run["about"], "verdict": VERDICTS.get(run["result"], run["result"]), "began": run["started"]}
