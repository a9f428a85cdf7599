"""The result of a run: its summary as JSON, its report, and its errors."""

import json
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import TaskEnded
from cluster_cli.base.files import write_private
from cluster_cli.render.picture import endpoints, picture
from cluster_cli.render.stages import TOGETHER
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs import report
from cluster_cli.runs.history import chain
from cluster_cli.runs.history.journal import Record, read
from cluster_cli.runs.history.rundir import RunDir
from cluster_cli.runs.report.causes import Finding, findings, following
from cluster_cli.runs.runner import Converged
from cluster_cli.runs.verify import Verified

SCHEMA_VERSION = 1


@dataclass
class Outcome:
    """The result of a run: Ansible's result, the verification's result, and the unreachable nodes."""

    converged: Converged = field(default_factory=Converged)
    verified: Verified | None = None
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
        """Whether the run finished on all nodes. A failure in a stage with `may_fail` does not count."""
        return not (self.converged.stopped or self.unreachable or self.converged.unreachable)


def summary(outcome: Outcome, records: Sequence[Record], report_path: Path) -> dict[str, Any]:
    """Return the document of `up -o json` (docs/reference/up-json.md)."""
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
        picture(workspace.topology, inventory),
        endpoints(workspace.topology, inventory),
        str(run.facts().get("topology_sha256", "")),
        run.facts(),
    )
    text = json.dumps(document, indent=1)
    write_private(run.path / "report.json", text)
    known = {"run": run.name, "report_sha256": chain.digest(text.encode())}
    chain.add(chain.history_path(workspace.paths.state), "reported", known)
    write_private(run.path / "report.html", report.to_html(document))
    return run.path / "report.html"


def errors(outcome: Outcome, run: RunDir, cluster: str) -> list[ClusterError]:
    """Return everything that failed, as errors for users."""
    found = [failed_task(task, run, cluster) for task in outcome.converged.failures]
    if outcome.converged.error:
        found.append(ClusterError("Ansible could not run", where=str(run.journal), why=outcome.converged.error))
    found += outcome.unreachable
    found += [
        ClusterError(
            f"{node}: the connection was lost during the run",
            hint=f"cluster up {cluster}",
            code=Exit.UNREACHABLE,
        )
        for node in outcome.converged.unreachable
    ]
    if outcome.verified:
        found += [failed_check(each, cluster) for each in findings(outcome.verified.results)]
        if not outcome.verified.results:
            found.append(
                ClusterError("nothing was verified", hint=f"cluster verify {cluster}", code=Exit.VERIFY_FAILED)
            )
    return found


def failed_task(task: TaskEnded, run: RunDir, cluster: str) -> ClusterError:
    """Return the error for a failed task, with the module's message and the command to repeat only that stage.

    If the nodes of the stage decide jointly which of them starts first, the command covers all nodes.
    """
    alone = "" if task.stage in TOGETHER else f" --node {task.node}"
    return ClusterError(
        f"{task.node}: {task.task} failed",
        where=f"stage {task.stage}, role {task.role or 'none'}; the journal is {run.journal}",
        why=task.message.replace("\n", "\n         "),
        hint=f"fix it, then: cluster up {cluster} --only {task.stage}{alone}",
    )


def failed_check(finding: Finding, cluster: str) -> ClusterError:
    """Return the error for a failed check, with the number of checks that fail for the same reason."""
    check, nodes = finding.check, " and ".join(finding.nodes) or "the cluster"
    return ClusterError(
        f"{nodes}: check failed: {check.test}",
        where=f"role {check.role}",
        why="\n".join(filter(None, (check.message, following(finding)))).replace("\n", "\n         "),
        hint=f"cluster up {cluster}; then check this role again: cluster verify {cluster} --role {check.role}",
        code=Exit.VERIFY_FAILED,
    )
