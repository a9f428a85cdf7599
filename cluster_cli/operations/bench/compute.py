"""Measure idle compute nodes with their service's jobs, and write the report."""

import json
import time

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.files import write_private
from cluster_cli.control.hooks import JobBench, hooks_in
from cluster_cli.operations.bench.bench import HTML_FILE, JSON_FILE, BenchRequest
from cluster_cli.operations.bench.report import compute_html
from cluster_cli.operations.bench.result import SCHEMA_VERSION
from cluster_cli.operations.bench.targets import Target
from cluster_cli.operations.drills.consent import confirm_action
from cluster_cli.operations.drills.result import format_utc
from cluster_cli.operations.status.gather import gather
from cluster_cli.render.workspace import Workspace, command_line
from cluster_cli.runs.outcome import Measured
from cluster_cli.runs.run import record_run


def run_compute_bench(workspace: Workspace, target: Target, request: BenchRequest) -> Measured:
    """Measure the idle nodes of a target. Running jobs are not disturbed."""
    bench: JobBench = hooks_in(workspace, "bench")[target.name.partition("/")[0]]
    states = bench.states(gather(workspace.topology, workspace.inventory))
    skipped = {node: states[node] for node in target.nodes if states[node] != "idle"}
    if not (idle := [node for node in target.nodes if node not in skipped]):
        why = ", ".join(f"{node} is {state}" for node, state in skipped.items())
        raise ClusterError("no compute node is idle", why=why, hint=f"see: {command_line(workspace, 'status')}")
    confirm_action(workspace, f"jobs will occupy {', '.join(idle)}", force=False, yes=request.yes)
    began, arguments = format_utc(time.time()), {"target": target.name, "size": request.size}
    with record_run(workspace, "bench", ["hpl", "links"], arguments=arguments) as run:
        result = bench.measure(run, idle, request.size or 0)
        passed = not any(row["error"] or row["slow"] for rows in result.values() for row in rows)
        run.code = Exit.OK if passed else Exit.FAILED
        document = {
            "schema_version": SCHEMA_VERSION,
            "cluster": workspace.topology.name,
            "run": run.folder.name,
            "began": began,
            "target": target.name,
            "passed": passed,
            **result,
            "skipped": skipped,
        }
        write_private(run.folder.path / JSON_FILE, json.dumps(document, indent=1))
        write_private(run.folder.path / HTML_FILE, compute_html(document))
    return Measured(int(run.code), document, str(run.folder.path / HTML_FILE))
