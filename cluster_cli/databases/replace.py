"""Replace a failed node of a database with a spare, in the topology. `cluster up` then applies the change."""

from collections.abc import Collection, Sequence

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.outcome import Outcome
from cluster_cli.databases import balancers
from cluster_cli.databases.fence_file import refuse_half_restored
from cluster_cli.databases.live import Live
from cluster_cli.databases.modes import mode_of
from cluster_cli.databases.plan import Plan, refuse_unknown, refused
from cluster_cli.nodes.ssh import Answer
from cluster_cli.render import edit
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.database.status import described, is_working, question

ASK_SECONDS = 6.0
PROBE = "timeout 3 bash -c '</dev/tcp/{}/{}'"


def make_plan(live: Live, node: str, by: str | None) -> Plan:
    """Return the plan. Raises ClusterError if the node takes writes, or if it may be running but unreachable."""
    refuse_unknown(live, node)
    refuse_half_restored(live)
    command = question(live.database)
    answers = live.on_all(live.nodes, lambda name: live.run(name, command, seconds=ASK_SECONDS))
    outcomes = {name: Outcome(answer.rc, answer.out, answer.err) for name, answer in answers.items()}
    row = described(live.workspace.topology, live.name, outcomes, balancers.writer(live))
    states = {name: member["state"] or no_answer(answers[name]) for name, member in row["nodes"].items()}
    roles = {row["primary"]: " (takes writes)"}
    lines = tuple(f"{name}: {state}{roles.get(name, '')}" for name, state in states.items())
    if row["primary"] == node:
        hint = f"move them first: cluster switchover {live.name}"
        raise refused(f"{node} takes the writes of {live.name}", "it cannot be replaced now:", hint, lines)
    # A primary whose writes wait for the dead node is not writable. Accept it, because its data can be copied.
    if not is_working(row) and not row.get("writers"):
        hint = f"{mode_of(live).after_outage} {live.name}; if it is fenced: cluster db unfence {live.name}"
        raise refused(f"no node of {live.name} takes writes", "there is no node to copy from:", hint, lines)
    if not answers[node].reached:
        refuse_running(live, node, [name for name in live.nodes if name != node and answers[name].reached], lines)
    spare = choose_spare(live, by, lines)
    will = f"replace {node} with {spare} in {live.name}, and make {node} a spare, in the topology"
    stake = f"the next `cluster up` removes {node} from {live.name}; its files stay on the node"
    return Plan(node, will, (*lines, f"{spare}: answers, and is free"), stake, {"spare": spare}, then="up")


def no_answer(answer: Answer) -> str:
    """Return the state of a node whose server does not answer, as text."""
    return "its server does not answer" if answer.reached else "does not answer"


def refuse_running(live: Live, node: str, others: Sequence[str], lines: tuple[str, ...]) -> None:
    """Raise ClusterError if other nodes reach a server that is unreachable from here.

    Such a server could still vote or acknowledge writes after it has been replaced.
    """
    port = mode_of(live).peer_port
    answers = live.on_all(others, lambda name: live.run(name, PROBE.format(live.address(node), port)))
    reaching = sorted(name for name, answer in answers.items() if answer.rc == 0)
    reaching += ["the load balancers"] if node in balancers.nodes_up(live) else []
    if reaching:
        why = f"its server answers {', '.join(reaching)}, and could still acknowledge writes or vote:"
        hint = "make it reachable from here, or power it off"
        raise refused(f"{node} is running, but unreachable from here", why, hint, lines)


def refuse_running_servers(workspace: Workspace, silent: Collection[str]) -> None:
    """Raise ClusterError if other nodes reach the database server of a node that does not answer."""
    for name, database in workspace.topology.databases.items():
        others = [node for node in database.nodes if node not in silent]
        for node in set(database.nodes) - set(others):
            refuse_running(Live(name, database, workspace), node, others, ())


def choose_spare(live: Live, by: str | None, lines: tuple[str, ...]) -> str:
    """Return the requested spare, or else the first that answers. Raises ClusterError if none is available."""
    spares = live.database.spares
    if by and by not in spares:
        why = f"its spares are {', '.join(spares)}" if spares else "it has no spares"
        hint = f"choose one of them, or add it to `spares` of {live.name}"
        raise ClusterError(f"{by} is not a spare of database {live.name}", why=why, hint=hint, code=Exit.USAGE)
    if not spares:
        hint = f"add a node without a database to `spares` of {live.name} in the topology"
        raise refused(f"database {live.name} has no spare", "no node can replace another one:", hint, lines)
    wanted = (by,) if by else spares
    answers = live.on_all(wanted, lambda name: live.run(name, "true", seconds=ASK_SECONDS))
    answering = [name for name in wanted if answers[name].rc == 0]
    if not answering:
        raise refused(
            f"{' and '.join(wanted)} cannot be reached", "no spare answers:", "see: cluster status", lines
        )
    return answering[0]


def carry_out(live: Live, plan: Plan) -> None:
    """Exchange the names of the two nodes in the topology."""
    spare, path = str(plan.details["spare"]), live.workspace.paths.topology
    for line in edit.exchange(path, plan.node, spare).splitlines():
        live.tell("", line)
    live.tell("", f"only {path} was changed; to undo it, exchange the two names again")
