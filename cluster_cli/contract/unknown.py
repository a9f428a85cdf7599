"""Tell a service that is down from one whose nodes could not be asked."""

from collections.abc import Collection, Iterable, Mapping, Sequence

from cluster_cli.base.haproxy import haproxy_servers
from cluster_cli.base.outcome import NOT_RUN, Outcome
from cluster_cli.contract.status import QueryResults, StatusProblem

UNKNOWN = "unknown"
TIMEOUT_CODE = 124  # the exit code of a query that exceeded its time limit


def unknown_nodes(outcomes: Mapping[str, Outcome], nodes: Iterable[str]) -> list[str]:
    """Return those of `nodes` that were not reached, or whose query did not end in time."""
    return [node for node in nodes if outcomes.get(node, NOT_RUN).rc in (NOT_RUN.rc, TIMEOUT_CODE)]


def state_text(state: str | None, node: str, unknown: Collection[str]) -> str:
    """Return a server's state for the screen. A server without a state is "DOWN" only if its node was asked."""
    return state or (UNKNOWN if node in unknown else "DOWN")


def servers_seen_up(answers: QueryResults, balancers: Iterable[str], backend: str) -> list[str] | None:
    """Return the servers of a backend that pass a load balancer's checks; None if no load balancer reports it."""
    outcomes = answers.for_query("backends")
    nodes = (node for name in balancers for node in answers.topology.load_balancers[name].nodes)
    views = [view for node in nodes if (view := haproxy_servers(outcomes.get(node, NOT_RUN)).get(backend))]
    return sorted({server for view in views for server, up in view.items() if up}) if views else None


def unknown_problem(
    question: str, nodes: Sequence[str], *, evidence: str = "", if_down: str = ""
) -> StatusProblem:
    """Return the problem that a question about a service cannot be answered.

    Args:
        question: The service and the question, such as "share uploads: unknown whether it can be used".
        nodes: The nodes that could not be asked.
        evidence: What other nodes report about it.
        if_down: The command that helps if these nodes are down. By default, the advice is to connect to them.
    """
    names = ", ".join(nodes)
    text = f"{question}, because {names} could not be asked" + (f"; {evidence}" if evidence else "")
    if if_down:
        return StatusProblem(text, f"only if {names} {'is' if len(nodes) == 1 else 'are'} really down: {if_down}")
    return StatusProblem(text, f"cluster ssh {nodes[0]}")


def balancer_evidence(seen_up: Sequence[str] | None) -> str:
    """Return what the load balancers say about a service that they can use; otherwise an empty string."""
    return f"the load balancers' checks pass on {', '.join(seen_up)}" if seen_up else ""
