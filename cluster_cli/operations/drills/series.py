"""Run several drills, one after the other, and store their results."""

import json
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any

from cluster_cli.base.errors import Exit
from cluster_cli.base.events import Step
from cluster_cli.base.files import write_private
from cluster_cli.operations.drills.baseline import HEALTHY, record_baseline
from cluster_cli.operations.drills.catalogue import Drill
from cluster_cli.operations.drills.cause import Settings
from cluster_cli.operations.drills.drill import run_drill
from cluster_cli.operations.drills.guard import Guard
from cluster_cli.operations.drills.last import RESULTS_FILE
from cluster_cli.operations.drills.report import to_html
from cluster_cli.operations.drills.result import FAILED, PASSED, DrillResult
from cluster_cli.runs.run import Run

SCHEMA_VERSION = 1
HTML_FILE = "drills.html"
GUARD_LOG = "not-undone.txt"


class DrillFailedError(Exception):
    """Ends the stage of a failed drill, so that the stage is shown as failed."""


def run_all(
    run: Run, selected: Sequence[Drill], settings: Settings, *, seed: int, force: bool = False
) -> dict[str, Any]:
    """Run the drills, but stop if one leaves the cluster broken. Return the document with all results.

    With `force`, the problems that the cluster already has do not count.
    """
    results: list[DrillResult] = []
    baseline = HEALTHY
    with Guard(run.workspace, run.folder.path / GUARD_LOG) as guard:
        for number, drill in enumerate(selected, 1):
            title = drill.fault.description.format(node="a node", unit=drill.target.unit)
            with suppress(DrillFailedError), run.stage(drill.name, title):
                if force and number == 1:
                    run.emit(Step(drill.name, "looking for problems that the cluster already has"))
                    baseline = record_baseline(run)
                result = run_drill(run, drill, guard, settings, is_last=number == len(selected), baseline=baseline)
                results.append(replace(result, older_problems=baseline.problems))
                if result.verdict == FAILED:
                    raise DrillFailedError
            write_results(run, results, seed)
            if not results[-1].is_repaired:
                break
    run.code = exit_code(results)
    return write_results(run, results, seed)


def exit_code(results: Sequence[DrillResult]) -> Exit:
    """Return the exit code of a series. The series fails if any drill failed, or if no drill passed."""
    verdicts = {result.verdict for result in results}
    return Exit.OK if PASSED in verdicts and FAILED not in verdicts else Exit.FAILED


def write_results(run: Run, results: Sequence[DrillResult], seed: int) -> dict[str, Any]:
    """Write the results to the run's directory, as JSON and as HTML. Return the JSON document."""
    document = {
        "schema_version": SCHEMA_VERSION,
        "cluster": run.workspace.topology.name,
        "run": run.folder.name,
        "seed": seed,
        "slo": run.workspace.topology.slo.model_dump(mode="json", exclude={"drills"}),
        "drills": [result.document() for result in results],
    }
    write_private(run.folder.path / RESULTS_FILE, json.dumps(document, indent=1))
    write_private(run.folder.path / HTML_FILE, to_html(document))
    return document
