"""Make the commits of a MySQL group wait for each other (cluster_node/group_replication/stuck_commits.py).

After a member has joined, all commits wait for those that began earlier. In MySQL's bug, one of these never ends.
The drill has the same effect. It locks a table on one member, so that a commit waits. Then another member joins.
"""

from cluster_cli.databases.live import CLIENTS, Live
from cluster_cli.databases.shell import writer
from cluster_cli.operations.drills.fault import UNTIL_BEGUN, Fault, Request, Victim, several
from cluster_cli.operations.drills.node_fault import ImpossibleError
from cluster_cli.operations.drills.undo import PROBES, SCHEMA

CLIENT, TABLE = CLIENTS["mysql"], f"{SCHEMA}.{PROBES}"
MEMBERS = "performance_schema.replication_group_members"
PRIMARY = f"""{CLIENT} -e "SELECT member_id FROM {MEMBERS} WHERE member_role = 'PRIMARY'" """
# The client exits when the group has another primary. Otherwise, its lock could block that primary.
LOCK = (
    f"first=$({PRIMARY}); (echo 'LOCK TABLES {TABLE} READ;'; "
    f'while [ "$({PRIMARY})" = "$first" ]; do sleep 0.5; echo; done) | {CLIENT}'
)
COMMIT = f"SET SESSION group_replication_consistency = AFTER; REPLACE INTO {TABLE} VALUES (2, NOW(6))"
JOIN = "cluster-group-join"  # the unit that lets a member rejoin, and that notices hanging commits
SECONDS = 45  # a member leaves and joins, commits wait for 10 s, and the server gets 10 s to leave its group


def lock_and_rejoin(victim: Victim) -> dict[str, Request]:
    """Return the requests for two other members. Raises ImpossibleError unless the victim is the primary."""
    name, node = victim.target.name.partition("/")[2], victim.host.name
    if writer(Live(name, victim.workspace.topology.databases[name], victim.workspace)) != node:
        why = f"only the node that takes the writes of {name} can have this fault"
        raise ImpossibleError("the fault could not be injected", where=node, why=why)
    locked, joining, *_ = (other for other in victim.target.nodes if other != node)
    leave = {"fault": "run", "words": [*CLIENT.split(), "-e", "STOP GROUP_REPLICATION"]}
    return {
        locked: {"fault": "keep", "words": ["sh", "-c", LOCK], "otherwise": "the test table cannot be locked"},
        joining: {**several({"fault": "stop", "units": [JOIN]}, leave), UNTIL_BEGUN: True},
    }


HANGING_COMMITS = Fault(
    "commits-hang",
    "the commits on {node} wait for each other after a member has joined",
    lambda _: {"fault": "keep", "words": [*CLIENT.split(), "-e", COMMIT], "otherwise": "the commit did not wait"},
    applies=lambda target: target.unit == "mysql" and not target.waits_for_replica and target.tolerates,
    preparation=lock_and_rejoin,
    needs_force="writes stop for about half a minute, and the primary's server is killed",
    needs_health=True,
    seconds=SECONDS,
    only_this_service=True,
    logs=lambda _: ["commits waited for each other"],
    logged_by=JOIN,
)
