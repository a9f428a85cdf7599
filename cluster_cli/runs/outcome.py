"""Turn the result of a run into a JSON summary, a report and error messages."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from cluster_cli.base.caller import emit
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import RunSummary, StepFailed, TaskEnded
from cluster_cli.base.files import write_private
from cluster_cli.render.picture import build_picture, endpoints
from cluster_cli.render.stages import COORDINATED_STAGES
from cluster_cli.render.workspace import Workspace, short_path
from cluster_cli.runs import report
from cluster_cli.runs.history import chain
from cluster_cli.runs.history.journal import Record, read
from cluster_cli.runs.history.rundir import RunDir
from cluster_cli.runs.history.timing import timing_rows
from cluster_cli.runs.report.causes import Finding, describe_consequences, group_by_cause
from cluster_cli.runs.runner import ConvergeResult
from cluster_cli.runs.verify import VerifyResult

SCHEMA_VERSION = 1


@dataclass
class Outcome:
    """The result of a run: Ansible's result, the verification's result, and the unreachable nodes."""

    converged: ConvergeResult = field(default_factory=ConvergeResult)
    verified: VerifyResult | None = None
    unreachable: list[ClusterError] = field(default_factory=list)

    @property
    def code(self) -> Exit:
        """The exit code. If several apply, the first of the cases below wins."""
        if self.converged.interrupted or (self.verified and self.verified.interrupted):
            return Exit.INTERRUPTED
        if self.converged.failed:
            return Exit.FAILED
        if self.unreachable or self.converged.unreachable:
            return Exit.UNREACHABLE
        if self.verified and not self.verified.ok:
            return Exit.VERIFY_FAILED
        return Exit.OK

    @property
    def done(self) -> bool:
        """Whether the run finished on all nodes. This can be true after a failure in a stage with `may_fail`."""
        return not (self.converged.stopped or self.unreachable or self.converged.unreachable)


@dataclass(frozen=True)
class Measured:
    """The result of a drill or a benchmark: the exit code, the JSON document, and the path of the HTML report."""

    code: int
    document: Mapping[str, Any]
    report: str


def report_outcome(workspace: Workspace, run: RunDir, outcome: Outcome) -> RunSummary:
    """Write the run's report, and return the summary for the caller."""
    report_path, cluster = write_report(workspace, run), short_path(workspace)
    records = list(read(run.journal))
    return RunSummary(
        cluster,
        int(outcome.code),
        checks=outcome.verified.results if outcome.verified else (),
        errors=[str(error) for error in collect_errors(outcome, run, cluster)],
        timings=timing_rows(records) if outcome.converged.changed else (),
        endpoints=endpoint_lines(workspace) if outcome.code == Exit.OK and run.verb == "up" else (),
        document=json_summary(outcome, records, report_path),
    )


def endpoint_lines(workspace: Workspace) -> list[str]:
    """Return the addresses that clients connect to, each with the nodes that serve it."""
    return [
        f"{row.name}: {row.url}{', TLS only' if row.tls_only else ''}  (served by {', '.join(row.served_by)})"
        for row in endpoints(workspace.topology, workspace.inventory)
    ]


def json_summary(outcome: Outcome, records: Sequence[Record], report_path: Path) -> dict[str, Any]:
    """Return the JSON document that `up -o json` prints (docs/reference/up-json.md)."""
    ended = next((row for row in records if row["type"] == "RunEnded"), {})
    stages = [
        {"name": row["stage"], "seconds": row["seconds"], "changed": row["changed"]}
        for row in records
        if row["type"] == "StageEnded"
    ]
    verified = outcome.verified
    return {
        "schema_version": SCHEMA_VERSION,
        "code": int(outcome.code),
        "changed": outcome.converged.changed,
        "failed": len(outcome.converged.failures) + bool(outcome.converged.error),
        "unreachable": len(outcome.unreachable) + len(outcome.converged.unreachable),
        "stages": stages,
        "verify": {key: verified.count(key) if verified else 0 for key in ("passed", "failed", "skipped")},
        "seconds": ended.get("seconds"),
        "report": str(report_path),
    }


def write_report(workspace: Workspace, run: RunDir) -> Path:
    """Write the run's report as HTML and JSON to its directory. Return the path of the HTML file."""
    inventory = workspace.render()
    document = report.build(
        list(read(run.journal)),
        build_picture(workspace.topology, inventory),
        endpoints(workspace.topology, inventory),
        str(run.facts().get("topology_sha256", "")),
        run.facts(),
    )
    text = json.dumps(document, indent=1)
    write_private(run.path / "report.json", text)
    details = {"run": run.name, "report_sha256": chain.digest(text.encode())}
    chain.append_record(chain.history_path(workspace.paths.state), "reported", details)
    write_private(run.path / "report.html", report.to_html(document))
    return run.path / "report.html"


def report_errors(workspace: Workspace, run: RunDir, outcome: Outcome) -> None:
    """Pass the failures of a run to the caller."""
    if errors := collect_errors(outcome, run, short_path(workspace)):
        emit(StepFailed([str(error) for error in errors]))


def collect_errors(outcome: Outcome, run: RunDir, cluster: str) -> list[ClusterError]:
    """Return a user-facing error for each failure."""
    result = [task_error(task, run, cluster) for task in outcome.converged.failures]
    if outcome.converged.error:
        result.append(ClusterError("Ansible could not run", where=str(run.journal), why=outcome.converged.error))
    result += outcome.unreachable
    result += [
        ClusterError(
            f"{node}: the connection was lost during the run",
            hint=f"cluster {'down' if run.verb == 'down' else 'up'} {cluster}",
            code=Exit.UNREACHABLE,
        )
        for node in outcome.converged.unreachable
    ]
    if outcome.verified:
        result += [check_error(finding, cluster) for finding in group_by_cause(outcome.verified.results)]
        if not outcome.verified.results:
            result.append(
                ClusterError("nothing was verified", hint=f"cluster verify {cluster}", code=Exit.VERIFY_FAILED)
            )
    return result


def task_error(task: TaskEnded, run: RunDir, cluster: str) -> ClusterError:
    """Return the error for a failed task, with the module's message and the command to repeat only that stage.

    The suggested command is limited to the failed node. The exception is a stage whose nodes decide jointly which
    node starts first: such a stage must be repeated on all nodes.
    """
    node_option = "" if task.stage in COORDINATED_STAGES else f" --node {task.node}"
    again = f"down {cluster}" if run.verb == "down" else f"up {cluster} --only {task.stage}{node_option}"
    return ClusterError(
        f"{task.node}: {task.task} failed",
        where=f"stage {task.stage}, role {task.role or 'none'}; the journal is {run.journal}",
        why=task.message.replace("\n", "\n         "),
        hint=f"fix it, then: cluster {again}",
    )


def check_error(finding: Finding, cluster: str) -> ClusterError:
    """Return the error for a failed check, with the number of other checks that fail for the same reason."""
    check, nodes = finding.check, " and ".join(finding.nodes) or "the cluster"
    return ClusterError(
        f"{nodes}: check failed: {check.test}",
        where=f"role {check.role}",
        why="\n".join(filter(None, (check.message, describe_consequences(finding)))).replace("\n", "\n         "),
        hint=f"cluster up {cluster}; then check this role again: cluster verify {cluster} --role {check.role}",
        code=Exit.VERIFY_FAILED,
    )
