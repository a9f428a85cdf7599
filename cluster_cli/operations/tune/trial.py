"""Try one proposal: apply it, watch the cluster, and take it back unless it is harmless."""

import os
import time
from dataclasses import dataclass, replace
from pathlib import Path

from cluster_cli.base.caller import tell
from cluster_cli.base.durations import short_duration
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.topology_file import read_text
from cluster_cli.operations.nodes_in_use import were_removed_earlier
from cluster_cli.operations.rolling.adding import Addition, add_nodes
from cluster_cli.operations.rolling.changes import Options, Result, apply_topology, report_diff
from cluster_cli.operations.rolling.removal import Removal, remove_nodes
from cluster_cli.operations.status.changes import NUMBER
from cluster_cli.operations.status.gather import gather
from cluster_cli.operations.topology_change import TopologyChange, whole_text
from cluster_cli.operations.tune.editing import prepare_values
from cluster_cli.operations.tune.measurements import Measurements, measure
from cluster_cli.operations.tune.memory import FILE_NAME, Memory
from cluster_cli.operations.tune.proposal import Proposal
from cluster_cli.operations.tune.running_limit import set_running_limit
from cluster_cli.operations.tune.servers import only_serves_web
from cluster_cli.operations.tune.verdict import Verdict, judge
from cluster_cli.render.workspace import Workspace

LOOK_SECONDS = 60  # failures are looked for this often
MAX_SETTLE_SECONDS = 120


@dataclass(frozen=True)
class Trial:
    """The settings of all trials of a run. `seconds` is how long a change is watched."""

    options: Options
    memory: Memory
    seconds: int

    @property
    def workspace(self) -> Workspace:
        """The cluster with its present topology file."""
        return Workspace.open(self.options.cluster)

    def run(self, proposal: Proposal, before: Measurements) -> tuple[Verdict, Measurements]:
        """Return the verdict, and the last measurements. Raises ClusterError if taking back fails."""
        known_problems, after = self.problems(), before
        try:
            if self.apply(proposal, before) == Exit.OK:
                verdict, after = self.watch(proposal, before)
            else:
                verdict = Verdict("unclear", "it could not be applied", is_urgent=True)
        except ClusterError as error:
            if not self.memory.trying:
                raise
            verdict = Verdict("unclear", error.what, is_urgent=True)
        if verdict.keeps and (new := [text for key, text in self.problems().items() if key not in known_problems]):
            verdict = replace(verdict, result="harmed", reason=f"the cluster has a new problem: {new[0]}")
        if verdict.result == "harmed" or (verdict.result == "unclear" and proposal.kind == "servers"):
            self.memory.pause(proposal, verdict.reason)
        elif verdict.result == "no_effect" and proposal.values and proposal.symptom:
            self.memory.pause(proposal, "it did not help")
        if verdict.keeps:
            self.remember({})
        else:
            self.remember(self.memory.trying)
            self.take_back(verdict.reason)
        return verdict, after

    def problems(self) -> dict[str, str]:
        """Return what `cluster status` reports, each by its text without numbers.

        Alerts are left out. They are often the reason for tuning, and they follow a change only minutes later.
        """
        workspace = self.workspace
        texts = gather(workspace.topology, workspace.inventory)["problems"]
        return {NUMBER.sub("#", text): text for text in texts if not text.startswith("alert ")}

    def remember(self, trying: dict[str, str]) -> None:
        """Store how to take the change back, so that the next run can if this one is killed."""
        self.memory.trying = trying
        self.memory.save(self.workspace.paths.state)

    def apply(self, proposal: Proposal, before: Measurements) -> Exit:
        """Edit the topology, and apply it."""
        workspace, name = self.workspace, {"change": f"{proposal.subject}: {proposal.change}"}
        if proposal.add:
            self.remember(name | {"remove": proposal.add[0]})
            return self.add(*proposal.add)
        if node := proposal.remove:
            text = whole_text(workspace)
            key, web = next(entry for entry in workspace.topology.web.items() if node in entry[1].nodes)
            models = [other for other in web.nodes if other != node and only_serves_web(text, other, key)]
            self.remember(name | {"add": node, "like": models[-1]})
            return self.remove(node)
        change = prepare_values(workspace, proposal.values)
        undo, (path, value) = name | {"old": change.old, "new": change.new}, next(iter(proposal.values.items()))
        if path[0] == "databases" and proposal.kind == "connections":
            servers = (before.servers.get(node, {}) for node in workspace.topology.databases[path[1]].nodes)
            limit = min((row["max_connections"] for row in servers if row), default=value)
            self.remember(undo | {"database": path[1], "limit": str(limit)})
            set_running_limit(workspace, path[1], int(value))
        else:
            self.remember(undo)
        return self.write_and_apply(change)

    def add(self, node: str, like: str) -> Exit:
        """Add a server."""
        return add_nodes(Addition(cluster=self.options.cluster, nodes=[node], like=like)).code

    def remove(self, node: str) -> Exit:
        """Delete a server. The bounds in the topology are the consent."""
        return remove_nodes(Removal(cluster=self.options.cluster, nodes=[node], yes=True)).code

    def write_and_apply(self, change: TopologyChange, *accept_losses: str) -> Exit:
        """Write the file and apply it. The nodes are not tested, because that would add to their load."""
        result = Result("tune", ())
        if change.diff:
            report_diff(change, result)
            change.write(self.workspace.paths.lock)
        return Exit(apply_topology(self.options, result, is_last=False, accept_losses=accept_losses).code)

    def watch(self, proposal: Proposal, before: Measurements) -> tuple[Verdict, Measurements]:
        """Watch the cluster. Failures end that early. Any other bad result must show in a second period, too."""
        settle = min(self.seconds // 4, MAX_SETTLE_SECONDS)
        tell(f"watching the cluster for {short_duration(settle + self.seconds)}")
        time.sleep(settle)
        verdict, after = self.watch_once(proposal, before)
        if not (verdict.keeps or verdict.is_urgent):
            tell(f"{verdict.reason}; watching for {short_duration(self.seconds)} more, in case that was chance")
            return self.watch_once(proposal, before)
        return verdict, after

    def watch_once(self, proposal: Proposal, before: Measurements) -> tuple[Verdict, Measurements]:
        """Watch the cluster for one period."""
        workspace, started = self.workspace, time.monotonic()
        while True:
            time.sleep(max(0, min(LOOK_SECONDS, started + self.seconds - time.monotonic())))
            elapsed = min(self.seconds, round(time.monotonic() - started))
            verdict = judge(proposal, before, after := measure(workspace, elapsed))
            if verdict.is_urgent or elapsed >= self.seconds:
                return verdict, after

    def take_back(self, reason: str) -> None:
        """Undo the change that is being tried. Raises ClusterError if that fails; the next run then repeats it."""
        trying, workspace = self.memory.trying, self.workspace
        tell(f"taking back ({reason}): {trying['change']}")
        if node := trying.get("remove"):
            exists = node in workspace.topology.nodes or were_removed_earlier(workspace, [node])
            code = self.remove(node) if exists else Exit.OK
        elif node := trying.get("add"):
            code = self.add(node, trying["like"])
        else:
            path = Path(os.path.realpath(workspace.paths.topology))
            if (text := read_text(path)) not in (trying["old"], trying["new"]):
                raise ClusterError(
                    f"this change was not taken back: {trying['change']}",
                    why=f"{path} has been edited since, and those edits would be lost",
                    hint=f"undo the change in the file or keep it; delete {workspace.paths.state / FILE_NAME}; "
                    "then: cluster up",
                )
            change = TopologyChange(path, text, trying["old"], workspace.topology)
            code = self.write_and_apply(change, "caches")  # a cache may return to its smaller memory
        if code not in (Exit.OK, Exit.VERIFY_FAILED):
            hint = "mend the failure above, then repeat the command, which takes the change back first"
            raise ClusterError(f"this change could not be taken back: {trying['change']}", hint=hint)
        if "limit" in trying:
            set_running_limit(workspace, trying["database"], int(trying["limit"]))
        self.remember({})
