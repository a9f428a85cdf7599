"""Inspect all nodes in one round trip, before anything is changed."""

import json
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import Step
from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.host import Host
from cluster_cli.nodes import sessions, ssh
from cluster_cli.operations.existing import data_machines, databases, releases, services
from cluster_cli.operations.removed_nodes import ask_removed
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.node_state import work
from cluster_cli.runs.node_state.inputs import read_program
from cluster_cli.runs.run import Run
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.services import SERVICES

STAGE, TITLE = "existing", "Look for data and services in use"
STATE = "state"
PRECHECKS = {service.name: service.precheck for service in SERVICES if service.precheck}
PROGRAMS = Path(__file__).parent / "on_node"
SECONDS = 90
RUN_ALL = """
import contextlib, io, json, sys, traceback
def run(source, arguments):
    sys.argv, out = ["-c", *arguments], io.StringIO()
    try:
        with contextlib.redirect_stdout(out):
            exec(compile(source, "program", "exec"), {{"__name__": "__main__"}})
    except Exception:
        return [1, "", traceback.format_exc()]
    return [0, out.getvalue(), ""]
json.dump({{name: run(*words) for name, words in json.loads({programs!r}).items()}}, sys.stdout)
"""  # runs all programs in one process, because starting Python takes longer than most of them


@dataclass(frozen=True)
class Inspection:
    """The result of an inspection.

    Attributes:
        replaced: The services in use that the cluster would replace or shut off.
        begins: The databases that start with existing data.
        states: For each node, what changed there since the last run (see runs/node_state/program.py).
    """

    replaced: tuple[services.Replaced, ...] = ()
    begins: tuple[databases.Begin, ...] = ()
    states: Mapping[str, Any] = field(default_factory=dict)


def inspect(run: Run, nodes: Sequence[str], stages: Collection[str]) -> Inspection:
    """Inspect these nodes. `stages` has the names of the stages that will run.

    Raises ClusterError if data would be lost, or if a node does not answer.
    """
    workspace = run.workspace
    # lab nodes have no other services
    questions = [STATE, "releases", *([] if workspace.topology.is_lab else ["services"])]
    if databases.STAGES & set(stages):
        questions.append("databases")
    prechecks = {name: each for name, each in PRECHECKS.items() if name in stages}
    questions += prechecks
    with run.stage(STAGE, TITLE):
        reading = read_program(workspace.render().groups())  # runs in the background while the nodes answer
        answers = ask(run, nodes, questions)
        reading.join()
        for node, text in releases.check_releases(workspace.topology, answers["releases"]):
            run.emit(Step(STAGE, text, node, keep=True))
        secrets = Secrets.open(workspace.paths.secrets, workspace.topology.name).entries() if prechecks else {}
        accepted = {name: secret.valid.values() for name, secret in secrets.items()}
        for name, precheck in prechecks.items():
            precheck.check(workspace.topology, answers[name], accepted)
        begins = check_databases(workspace, answers["databases"]) if "databases" in answers else ()
        for each in begins:
            run.emit(Step(STAGE, each.text, each.node, keep=True))
        in_use = answers.get("services", {})
        replaced = services.replaced(workspace.topology, workspace.render(), in_use, stages)
        return Inspection(tuple(replaced), begins, answers[STATE])


def check_databases(workspace: Workspace, answers: Mapping[str, Any]) -> tuple[databases.Begin, ...]:
    """Return the databases that start with existing data. Also check nodes removed from the topology."""
    removed = ask_removed(workspace, source("databases"))
    found = {node: json.loads(text) for node, text in removed.items() if text}
    unread = [node for node, text in removed.items() if not text]
    begins = databases.check_databases(workspace.topology, {**answers, **found}, unread)
    data_machines.check(workspace, answers)
    return tuple(begins)


def ask(run: Run, nodes: Sequence[str], questions: Sequence[str]) -> dict[str, dict[str, Any]]:
    """Run these programs on all nodes. Return the answers by question, then by node."""
    topology = run.workspace.topology

    def program(node: str, name: str) -> tuple[str, Sequence[str]]:
        if name == STATE:
            return work.SOURCE, [work.request(topology, node)]
        if name in PRECHECKS:
            return PRECHECKS[name].request(topology, node)
        return source(name), releases.packages(topology, node) if name == "releases" else []

    outcomes = ssh.on_all(
        map(run.workspace.host, nodes),
        lambda host: run_all(host, {name: program(host.name, name) for name in questions}),
    )
    return {name: {node: answer(node, name, outcomes[node]) for node in outcomes} for name in questions}


def run_all(host: Host, programs: Mapping[str, tuple[str, Sequence[str]]]) -> dict[str, Outcome]:
    """Run Python programs with arguments as root on a node. Return the outcomes by name."""
    script = RUN_ALL.format(programs=json.dumps(programs))
    outcome = sessions.run(host, script, timeout=SECONDS)
    if outcome.rc != 0:
        return dict.fromkeys(programs, Outcome(outcome.rc, "", outcome.err))
    return {name: Outcome(*row) for name, row in json.loads(outcome.out).items()}


@cache
def source(question: str) -> str:
    """Return the program that answers a question on a node."""
    return (PROGRAMS / f"{question}.py").read_text()


def answer(node: str, question: str, outcomes: Mapping[str, Outcome]) -> Any:
    """Return the parsed answer of a node. Raises ClusterError if there is none."""
    outcome = outcomes[question]
    if outcome.rc != 0:
        raise ClusterError(
            f"{node} could not be inspected ({question})",
            why=outcome.stderr.strip().splitlines()[-1] if outcome.stderr.strip() else f"exit code {outcome.rc}",
            hint="nothing was changed; repair the node, then run the same command again",
            code=Exit.UNREACHABLE if outcome.rc == 255 else Exit.FAILED,
        )
    return json.loads(outcome.stdout)
