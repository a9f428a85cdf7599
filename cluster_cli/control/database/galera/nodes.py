"""Read the state of all nodes of a Galera group in parallel."""

from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.live import collect_outcomes
from cluster_cli.services.database.galera_status import STATE_COMMAND, member
from cluster_cli.services.database.status_rows import ServerRow


def member_states(live: LiveDatabase) -> dict[str, ServerRow]:
    """Return the state of each node, in the format that galera_status.py defines."""
    return {node: member(result) for node, result in collect_outcomes(live, live.nodes, STATE_COMMAND).items()}


def describe_nodes(nodes: dict[str, ServerRow]) -> tuple[str, ...]:
    """Return one line about the state of each node, for plans and errors."""
    return tuple(
        f"{node}: {row['state'] or 'its server does not answer'}"
        + (f", at position {row['position']}, {row['waiting']} queued" if row["state"] else "")
        for node, row in nodes.items()
    )
