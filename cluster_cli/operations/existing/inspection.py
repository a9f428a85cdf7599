"""Inspect all nodes in one round trip, before anything is changed."""

import json
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import Step
from cluster_cli.base.node_programs import sent_script
from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.holdings import Loss
from cluster_cli.contract.host import Host
from cluster_cli.contract.precheck import Local
from cluster_cli.nodes import sessions, ssh
from cluster_cli.operations.existing import (
    clients,
    data_machines,
    databases,
    disks,
    empty_stores,
    holdings,
    logins,
    releases,
    servers,
    services,
    start_empty,
)
from cluster_cli.operations.existing.replaced import ReplacedService
from cluster_cli.operations.removed_nodes import run_on_removed_nodes
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.node_state import work
from cluster_cli.runs.node_state.inputs import preload_program_files
from cluster_cli.runs.run import Run
from cluster_cli.security.secrets.identity import is_set_up
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.services import SERVICES

STAGE, TITLE = "existing", "Look for data and services in use"
STATE = "state"
PRECHECKS = {service.name: service.precheck for service in SERVICES if service.precheck}
TIMEOUT_SECONDS = 90
RUN_ALL = """
import contextlib, io, json, sys
def run(source, arguments):
    sys.argv, out = ["-c", *arguments], io.StringIO()
    try:
        with contextlib.redirect_stdout(out):
            exec(compile(source, "program", "exec"), {{"__name__": "__main__"}})
    except Exception:
        import traceback
        return [1, "", traceback.format_exc()]
    return [0, out.getvalue(), ""]
json.dump({{name: run(*program) for name, program in json.loads({programs!r}).items()}}, sys.stdout)
"""  # runs all programs in one process, because starting Python takes longer than running most of the programs


@dataclass(frozen=True)
class Inspection:
    """The result of an inspection.

    Attributes:
        replaced: The services in use that the cluster would replace, stop or block.
        initial_data: The databases that start with existing data.
        states: For each node, what changed there since the last run (see cluster_node/sent/state.py).
        preparations: For each node, what must be set up before its packages can be installed.
        without_python: The nodes that need an additional Python, and do not have it yet.
        new_disks: The disks that the run would format.
        record: The nodes' record of the holdings.
        losses: The data or work that the run would drop, hide or end.
        lost_stores: The stores that have backups, and that the run would start without data.
    """

    replaced: tuple[ReplacedService, ...] = ()
    initial_data: tuple[databases.InitialData, ...] = ()
    states: Mapping[str, Any] = field(default_factory=dict)
    preparations: Mapping[str, Sequence[str]] = field(default_factory=dict)
    without_python: tuple[str, ...] = ()
    new_disks: tuple[disks.NewDisk, ...] = ()
    record: holdings.Record = field(default_factory=holdings.Record)
    losses: tuple[Loss, ...] = ()
    lost_stores: tuple[start_empty.LostStore, ...] = ()

    @property
    def all_unused(self) -> bool:
        """Whether all nodes are new to `cluster`, and have no services or data that the run would take over."""
        return all(state["new"] for state in self.states.values()) and not (self.replaced or self.initial_data)


def inspect_nodes(run: Run, nodes: Sequence[str], stages: Collection[str]) -> Inspection:
    """Inspect these nodes. `stages` has the names of the stages that will run.

    Raises ClusterError if data would be lost, or if a node does not respond.
    """
    workspace = run.workspace
    # A lab node has no pre-existing services, so the probes for them are skipped in labs.
    probes = [STATE, "releases", *([] if workspace.topology.traits.disposable else ["services", "servers"])]
    probes += [holdings.PROBE, empty_stores.PROBE]
    if logins.STAGE in stages and not workspace.topology.traits.disposable:
        probes.append("logins")
    if clients.STAGE in stages:
        probes.append(clients.PROBE)
    if databases.STAGES & set(stages):
        probes.append("databases")
    if uses := disks.declared_disks(workspace.topology, stages):
        probes.append("disks")
    prechecks = {name: item for name, item in PRECHECKS.items() if name in stages}
    probes += prechecks
    with run.stage(STAGE, TITLE):
        reader = preload_program_files(workspace.render().groups())  # runs in the background while the probes run
        reports = run_probes(run, nodes, probes)
        reader.join()
        for node, text in releases.check_releases(workspace.topology, reports["releases"]):
            run.emit(Step(STAGE, text, node, keep=True))
        secrets = Secrets.open(workspace.paths.secrets, workspace.topology.name).entries() if prechecks else {}
        accepted = {name: secret.accepted_values.values() for name, secret in secrets.items()}
        record = holdings.newest_record(workspace.topology, reports[holdings.PROBE])
        losses = holdings.losses(workspace.topology, record)
        losses += clients.losses(workspace.topology, reports.get(clients.PROBE, {}))
        for name, precheck in prechecks.items():
            for note in precheck.notes(workspace.topology, reports[name]):
                run.emit(Step(STAGE, note, keep=True))
            precheck.check(workspace.topology, reports[name], accepted)
            losses += precheck.losses(workspace.topology, reports[name])
            losses += precheck.local_losses(
                workspace.topology, Local(workspace.paths.topology, secrets), reports[name]
            )
        initial_data = check_databases(workspace, reports["databases"]) if "databases" in reports else ()
        for item in initial_data:
            run.emit(Step(STAGE, item.text, item.node, keep=True))
        in_use = reports.get("services", {})
        replaced = list(services.replaced(workspace.topology, workspace.render(), in_use, stages))
        for node, report in reports.get("servers", {}).items():
            replaced += servers.servers_in_use(workspace.topology, node, report, in_use[node], stages)
        for node, report in reports.get("logins", {}).items():
            replaced += logins.lost_logins(node, report, in_use[node]["accepted"])
        systems = reports["releases"]
        preparations = {node: releases.preparations(workspace.topology, node, systems[node]) for node in systems}
        without_python = tuple(node for node in systems if systems[node].get("lacks_python"))
        all_uses = disks.declared_disks(workspace.topology)
        new_disks = disks.new_disks(uses, reports.get("disks", {}), accepted, all_uses)
        return Inspection(
            tuple(replaced),
            initial_data,
            reports[STATE],
            preparations,
            without_python,
            new_disks,
            record,
            tuple(losses),
            find_lost_stores(run, reports),
        )


def find_lost_stores(run: Run, reports: Mapping[str, Mapping[str, Any]]) -> tuple[start_empty.LostStore, ...]:
    """Return the stores without data that have backups. Backup nodes are asked only if a store has no data."""
    set_up = {name: is_set_up(node) for name, node in run.identities.items()}
    machines = empty_stores.Machines(set_up, reports.get("databases", {}), reports[empty_stores.PROBE])
    empty = list(empty_stores.empty_stores(run.workspace.topology, machines))
    return start_empty.lost_stores(run.workspace, empty, set_up) if empty else ()


def check_databases(workspace: Workspace, reports: Mapping[str, Any]) -> tuple[databases.InitialData, ...]:
    """Return the databases that start with existing data. Nodes that left the topology are checked too."""
    removed = run_on_removed_nodes(workspace, probe_source("databases"))
    removed_reports = {node: json.loads(text) for node, text in removed.items() if text}
    unreachable = [node for node, text in removed.items() if not text]
    initial_data = databases.check_databases(workspace.topology, {**reports, **removed_reports}, unreachable)
    data_machines.check_and_record(workspace, reports)
    return tuple(initial_data)


def run_probes(run: Run, nodes: Sequence[str], probes: Sequence[str]) -> dict[str, dict[str, Any]]:
    """Run the probes with these names on the nodes. Return the results by probe, then by node."""
    topology = run.workspace.topology

    def program(node: str, name: str) -> tuple[str, Sequence[str]]:
        if name == STATE:
            return work.SOURCE, [work.build_state_request(topology, node)]
        if name == "logins":
            return logins.source(), [logins.request(run.workspace.host(node))]
        if name in PRECHECKS:
            return PRECHECKS[name].request(topology, node)
        if name == holdings.PROBE:
            return probe_source(name), holdings.probe_arguments(topology)
        if name == empty_stores.PROBE:
            return probe_source(name), empty_stores.probe_arguments(topology, node)
        if name == clients.PROBE:
            return probe_source(name), clients.probe_arguments(topology, node)
        if name == "disks":
            return disks.source(), disks.devices_on(topology, node)
        if name == "servers":
            return probe_source(name), servers.packages_on(topology, node)
        if name == "releases":
            return probe_source(name), [releases.request(topology, run.workspace.host(node))]
        return probe_source(name), []

    outcomes = ssh.on_all(
        map(run.workspace.host, nodes),
        lambda host: run_programs(host, {name: program(host.name, name) for name in probes}),
    )
    return {name: {node: parse_probe_output(node, name, outcomes[node]) for node in outcomes} for name in probes}


def run_programs(host: Host, programs: Mapping[str, tuple[str, Sequence[str]]]) -> dict[str, Outcome]:
    """Run Python programs with arguments as root on a node. Return the outcomes by name."""
    script = RUN_ALL.format(programs=json.dumps(programs))
    outcome = sessions.run(host, script, timeout=TIMEOUT_SECONDS)
    if outcome.rc != 0:
        return dict.fromkeys(programs, Outcome(outcome.rc, "", outcome.err))
    return {name: Outcome(*row) for name, row in json.loads(outcome.out).items()}


@cache
def probe_source(probe: str) -> str:
    """Return the source code of a probe, which is a program in cluster_node/sent/existing."""
    return sent_script(f"sent.existing.{probe}")


def parse_probe_output(node: str, probe: str, outcomes: Mapping[str, Outcome]) -> Any:
    """Return the parsed output of a probe on a node. Raises ClusterError if the probe failed."""
    outcome = outcomes[probe]
    if outcome.rc != 0:
        raise ClusterError(
            f"{node} could not be inspected ({probe})",
            why=outcome.stderr.strip().splitlines()[-1] if outcome.stderr.strip() else f"exit code {outcome.rc}",
            hint="nothing was changed; repair the node, then run the same command again",
            code=Exit.UNREACHABLE if outcome.rc == 255 else Exit.FAILED,
        )
    return json.loads(outcome.stdout)
