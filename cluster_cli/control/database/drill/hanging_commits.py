"""Make the commits of a MySQL group wait for each other (see cluster_node/group_replication/stuck_commits.py).

After a member has joined, all commits wait for the commits that began earlier. A bug in MySQL can keep one of the
earlier commits from ever finishing. The drill produces the same effect: it locks a table on one member to block a
commit, and then it makes another member rejoin.
"""

from cluster_cli.control.database.drill.schema import PROBE_TABLE, SCHEMA
from cluster_cli.control.database.live import CLIENTS, LiveDatabase
from cluster_cli.control.database.shell import find_writer
from cluster_cli.control.faults import UNTIL_BEGUN, Fault, ImpossibleFaultError, Request, Victim, combine_requests

CLIENT, TABLE = CLIENTS["mysql"], f"{SCHEMA}.{PROBE_TABLE}"
MEMBERS_TABLE = "performance_schema.replication_group_members"
PRIMARY_COMMAND = f"""{CLIENT} -e "SELECT member_id FROM {MEMBERS_TABLE} WHERE member_role = 'PRIMARY'" """
# The client that holds the lock exits when the primary changes, so that the lock cannot block the new primary.
LOCK_SCRIPT = (
    f"first=$({PRIMARY_COMMAND}); (echo 'LOCK TABLES {TABLE} READ;'; "
    f'while [ "$({PRIMARY_COMMAND})" = "$first" ]; do sleep 0.5; echo; done) | {CLIENT}'
)
COMMIT_SQL = f"SET SESSION group_replication_consistency = AFTER; REPLACE INTO {TABLE} VALUES (2, NOW(6))"
JOIN_UNIT = "cluster-group-join"  # the unit that makes a member rejoin, and that detects hanging commits
# The fault must last long enough for three steps. First, a secondary leaves and rejoins. Then the commits wait
# 10 s, until they count as hanging. Finally, the server with those commits takes up to 10 s to leave its group.
FAULT_SECONDS = 45


def lock_and_rejoin(victim: Victim) -> dict[str, Request]:
    """Return the requests that lock the test table on one secondary, and make another secondary rejoin.

    Raises ImpossibleFaultError unless the node that gets the fault (`victim`) is the primary.
    """
    name, node = victim.target.name.partition("/")[2], victim.host.name
    if find_writer(LiveDatabase(name, victim.workspace.topology.databases[name], victim.workspace)) != node:
        reason = f"only the writable primary of {name} can have this fault"
        raise ImpossibleFaultError("the fault could not be injected", where=node, why=reason)
    locked, joining, *_ = (other for other in victim.target.nodes if other != node)
    leave = {"fault": "run", "words": [*CLIENT.split(), "-e", "STOP GROUP_REPLICATION"]}
    return {
        locked: {
            "fault": "keep",
            "words": ["sh", "-c", LOCK_SCRIPT],
            "otherwise": "the test table cannot be locked",
        },
        joining: {**combine_requests({"fault": "stop", "units": [JOIN_UNIT]}, leave), UNTIL_BEGUN: True},
    }


HANGING_COMMITS = Fault(
    "commits-hang",
    "the commits on {node} wait for each other after a member has joined",
    lambda _: {
        "fault": "keep",
        "words": [*CLIENT.split(), "-e", COMMIT_SQL],
        "otherwise": "the commit did not wait",
    },
    applies=lambda target: target.unit == "mysql" and not target.waits_for_replica and target.tolerated_failures,
    preparation=lock_and_rejoin,
    needs_force="writes stop for about half a minute, and the primary's server is killed",
    needs_health=True,
    seconds=FAULT_SECONDS,
    only_this_service=True,
    logs=lambda _: ["commits waited for each other"],
    logged_by=JOIN_UNIT,
)
