"""Run several drills, one after the other, and store their results."""

import json
from collections.abc import Sequence
from typing import Any

from cluster_cli.base.errors import Exit
from cluster_cli.base.files import write_private
from cluster_cli.operations.drills.catalogue import Drill
from cluster_cli.operations.drills.cause import Settings
from cluster_cli.operations.drills.drill import perform
from cluster_cli.operations.drills.guard import Guard
from cluster_cli.operations.drills.last import FILE
from cluster_cli.operations.drills.report import to_html
from cluster_cli.operations.drills.result import FAILED, PASSED, Drilled
from cluster_cli.runs.run import Run

SCHEMA_VERSION = 1
PAGE = "drills.html"
LOG = "not-undone.txt"


def run_all(run: Run, chosen: Sequence[Drill], settings: Settings, *, seed: int) -> dict[str, Any]:
    """Run the drills, but stop if one leaves the cluster broken. Return the document with all results."""
    found: list[Drilled] = []
    with Guard(run.workspace, run.folder.path / LOG) as guard:
        for number, drill in enumerate(chosen, 1):
            with run.stage(drill.name, drill.fault.what.format(node="a node", unit=drill.target.unit)):
                found.append(perform(run, drill, guard, settings, is_last=number == len(chosen)))
            write(run, found, seed)
            if not found[-1].repaired:
                break
    run.code = exit_code(found)
    return write(run, found, seed)


def exit_code(found: Sequence[Drilled]) -> Exit:
    """Return the exit code: a series fails if a drill failed, or none passed."""
    verdicts = {each.verdict for each in found}
    return Exit.OK if PASSED in verdicts and FAILED not in verdicts else Exit.FAILED


def write(run: Run, found: Sequence[Drilled], seed: int) -> dict[str, Any]:
    """Store the results in the directory of the run, and return them."""
    document = {
        "schema_version": SCHEMA_VERSION,
        "cluster": run.workspace.topology.name,
        "run": run.folder.name,
        "seed": seed,
        "slo": run.workspace.topology.slo.model_dump(mode="json", exclude={"drills"}),
        "drills": [each.document() for each in found],
    }
    write_private(run.folder.path / FILE, json.dumps(document, indent=1))
    write_private(run.folder.path / PAGE, to_html(document))
    return document
