"""Define the faults that are specific to database servers. Only `primary-lost` can replace a node's data."""

from cluster_cli.control.database.drill.hanging_commits import HANGING_COMMITS
from cluster_cli.control.database.drill.schema import ACCOUNT, if_writable_command
from cluster_cli.control.database.live import CLIENTS
from cluster_cli.control.faults import (
    NO_POWER,
    PRIMARY_LOST,
    SERVICE_DOWN_ALERTS,
    Fault,
    Request,
    Victim,
    combine_requests,
)

READER_UNITS = ("cluster-backup-source",)  # units that read the files of a database server


def hide_data(fault: str, victim: Victim) -> Request:
    """Return the request to hide a server's files and restart the server. `fault` is "empty" or "corrupt"."""
    readers = [unit for unit in READER_UNITS if unit in victim.host.units]
    return {"fault": fault, "path": victim.target.data, "units": [victim.target.unit], "readers": readers}


def block_logins(victim: Victim) -> Request:
    """Return the request that blocks all logins on a primary.

    The request cuts the primary off from its replicas, and then runs ALTER USER on the test account. That
    statement waits for a replica to confirm it, and meanwhile blocks all logins. The replicas cannot log in to
    confirm it either, so only a server restart ends this fault.
    """
    unit, client = victim.target.unit, CLIENTS[victim.target.unit]
    replicas = victim.addresses(set(victim.target.nodes) - {victim.host.name})
    change = {
        "fault": "hang",
        "words": ["sh", "-c", if_writable_command(client, f"ALTER USER {ACCOUNT} ACCOUNT UNLOCK")],
        "otherwise": "the statement did not wait for a replica; only the primary can have this fault",
        "probe": [*client.split(), "-e", "SELECT 1"],
        "units": [unit],
    }
    return combine_requests({"fault": "cut", "from": replicas}, change)


def cut_all_links(victim: Victim) -> Request:
    """Return the request to drop the packets between a node and all other members of its group."""
    members = {node for group in victim.target.members for node in group.nodes}
    return {"fault": "cut", "from": victim.addresses(members - {victim.host.name})}


FAULTS = (
    Fault(
        "all-links-cut",
        "all members of the group are cut off from each other",
        cut_all_links,
        applies=lambda target: target.relays_messages,
        needs_force="the group refuses writes until its members can reach each other again",
        nodes=0,
    ),
    Fault(
        "data-lost",
        "{unit} on {node} starts without its data, and later with outdated data",
        lambda victim: hide_data("empty", victim),
        applies=lambda target: target.copies_data and target.self_contained,
        needs_force="the node copies all data from another node, and keeps it in memory",
        only_this_service=True,
        needs_copy=True,
        needs_health=True,
        seconds=45,
        clients_continue=True,
    ),
    Fault(
        "data-corrupted",
        "{unit} on {node} crashes, and finds its files corrupted",
        lambda victim: hide_data("corrupt", victim),
        applies=lambda target: target.self_contained,
        needs_force="the server's real files are hidden behind corrupted copies until the fault ends",
        only_this_service=True,
        clients_continue=True,
        alerts=SERVICE_DOWN_ALERTS,
    ),
    Fault(
        PRIMARY_LOST,
        "{node} loses power, a replica is promoted, and the old primary rejoins",
        lambda _: {"fault": NO_POWER},
        applies=lambda target: target.waits_for_replica,
        needs_force="writes pause, the promoted replica stays primary, and the old primary may need a rebuild",
        needs_health=True,
        alerts=("NodeDown",),
    ),
    Fault(
        "logins-blocked",
        "an account is changed on {node} while no replica confirms writes",
        block_logins,
        applies=lambda target: target.waits_for_replica and target.unit == "mysql",
        needs_force="nobody can log in to the primary until the drill restarts it",
    ),
    HANGING_COMMITS,
)
