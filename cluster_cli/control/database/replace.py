"""Edit the topology so that a spare replaces a failed database node. `cluster up` then applies the change.

A spare is a node without data that the topology lists under the database's `spares`.
"""

from collections.abc import Collection, Sequence

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.outcome import Outcome
from cluster_cli.control.database import balancers
from cluster_cli.control.database.fence_file import refuse_during_restore
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.modes import get_mode
from cluster_cli.control.plan import Plan, refusal_error, refuse_unknown_nodes
from cluster_cli.nodes.ssh import CommandResult
from cluster_cli.render import edit
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.database.status import describe_database, is_working, state_command

QUERY_SECONDS = 6.0
PROBE = "timeout 3 bash -c '</dev/tcp/{}/{}'"


def make_plan(live: LiveDatabase, node: str, by: str | None) -> Plan:
    """Return the plan. Raises ClusterError if the node accepts writes, or might be running but unreachable."""
    refuse_unknown_nodes(live, node)
    refuse_during_restore(live)
    command = state_command(live.database)
    results = live.on_all(live.nodes, lambda name: live.run(name, command, seconds=QUERY_SECONDS))
    outcomes = {name: Outcome(result.rc, result.out, result.err) for name, result in results.items()}
    row = describe_database(live.workspace.topology, live.name, outcomes, balancers.current_writer(live))
    states = {
        name: member["state"] or describe_no_response(results[name]) for name, member in row["nodes"].items()
    }
    roles = {row["primary"]: " (accepts writes)"}
    lines = tuple(f"{name}: {state}{roles.get(name, '')}" for name, state in states.items())
    if row["primary"] == node:
        hint = f"move the writes first: cluster switchover {live.name}"
        raise refusal_error(f"{node} accepts writes for {live.name}", "it cannot be replaced now:", hint, lines)
    # `is_working` is also false if there is a primary whose writes hang because they wait for the failed node.
    # Do not refuse in that case, because the spare can still copy the data from the primary.
    if not is_working(row) and not row.get("writers"):
        hint = (
            f"{get_mode(live).recovery_command} {live.name}; "
            f"if the database is fenced: cluster db unfence {live.name}"
        )
        raise refusal_error(
            f"no node of {live.name} accepts writes", "there is no node to copy from:", hint, lines
        )
    if not results[node].reached:
        refuse_running(live, node, [name for name in live.nodes if name != node and results[name].reached], lines)
    spare = choose_spare(live, by, lines)
    description = f"edit the topology: replace {node} with {spare} in {live.name}, and make {node} a spare"
    stake = f"the next `cluster up` will remove {node} from {live.name}; the node will keep its files"
    return Plan(
        node, description, (*lines, f"{spare}: reachable and unused"), stake, {"spare": spare}, next_command="up"
    )


def describe_no_response(result: CommandResult) -> str:
    """Return a text that says whether the whole node or only its server does not respond."""
    return "its server does not answer" if result.reached else "does not answer"


def refuse_running(live: LiveDatabase, node: str, others: Sequence[str], lines: tuple[str, ...]) -> None:
    """Raise ClusterError if other nodes can reach the database server of `node`, which this machine cannot reach.

    Such a server could still vote or acknowledge writes after it has been replaced.
    """
    port = get_mode(live).peer_port
    results = live.on_all(others, lambda name: live.run(name, PROBE.format(live.address(node), port)))
    reachable_from = sorted(name for name, result in results.items() if result.rc == 0)
    reachable_from += ["the load balancers"] if node in balancers.healthy_nodes(live) else []
    if reachable_from:
        reason = (
            f"its server is reachable from {', '.join(reachable_from)}, "
            "and could still acknowledge writes or vote:"
        )
        hint = "make it reachable from here, or power it off"
        raise refusal_error(f"{node} is running, but unreachable from here", reason, hint, lines)


def refuse_running_servers(workspace: Workspace, unreachable: Collection[str]) -> None:
    """Raise ClusterError if a node does not respond, but other nodes can still reach its database server."""
    for name, database in workspace.topology.databases.items():
        others = [node for node in database.nodes if node not in unreachable]
        for node in set(database.nodes) - set(others):
            refuse_running(LiveDatabase(name, database, workspace), node, others, ())


def choose_spare(live: LiveDatabase, requested: str | None, lines: tuple[str, ...]) -> str:
    """Return the requested spare, by default the first reachable one. Raises ClusterError if none is available."""
    spares = live.database.spares
    if requested and requested not in spares:
        reason = f"its spares are {', '.join(spares)}" if spares else "it has no spares"
        hint = f"choose a spare, or add {requested} to `spares` of {live.name}"
        raise ClusterError(
            f"{requested} is not a spare of database {live.name}", why=reason, hint=hint, code=Exit.USAGE
        )
    if not spares:
        hint = f"add a node without a database to `spares` of {live.name} in the topology"
        raise refusal_error(f"database {live.name} has no spare", "only a spare can replace a node:", hint, lines)
    candidates = (requested,) if requested else spares
    results = live.on_all(candidates, lambda name: live.run(name, "true", seconds=QUERY_SECONDS))
    reachable = [name for name in candidates if results[name].rc == 0]
    if not reachable:
        raise refusal_error(
            f"{' and '.join(candidates)} cannot be reached", "no spare answers:", "see: cluster status", lines
        )
    return reachable[0]


def carry_out(live: LiveDatabase, plan: Plan) -> None:
    """Swap the names of the failed node and the spare in the topology."""
    spare, path = str(plan.details["spare"]), live.workspace.paths.topology
    for line in edit.swap_with_spare(path, plan.node, spare).splitlines():
        live.report("", line)
    live.report("", f"only {path} was changed; to undo the change, swap the two names back")
