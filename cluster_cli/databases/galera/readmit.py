"""Let a Galera node that was restored from a backup join its group again by incremental state transfer."""

import time
from collections.abc import Sequence

from cluster_cli.base.errors import ClusterError
from cluster_cli.databases import balancers
from cluster_cli.databases.exchange import step
from cluster_cli.databases.galera.incremental_transfer import QUESTION, Cache, parse_cache, refusal, required_seqno
from cluster_cli.databases.galera.nodes import evidence, members
from cluster_cli.databases.live import Live
from cluster_cli.databases.mode import Preconditions
from cluster_cli.databases.plan import refused
from cluster_cli.databases.questions import outcomes
from cluster_cli.databases.restored_position import RestoredPosition
from cluster_cli.services.database.galera_status import takes_part
from cluster_cli.services.database.sql import MARIADB_COMMAND
from cluster_node.mariadb import gtid

JOIN_SECONDS = 86400.0
PERIOD = 1.0
COMMITS = "SHOW STATUS LIKE 'wsrep_local_commits'"
SAMPLE = f'{MARIADB_COMMAND} -BNe "{COMMITS}; DO SLEEP(1); {COMMITS}"'
SYNCED_POSITION = "SET SESSION wsrep_sync_wait = 1; SELECT @@gtid_binlog_pos"
LAST_ERRORS = "journalctl -u mariadb -n 12 --no-pager -o cat | grep -E 'ERROR|FATAL|failed' | tail -n 3"
COPY_HINT = (
    "copy it from another node: move the files in /var/lib/mysql on {node} elsewhere, then: cluster up --only "
    "database; or make a newer backup: cluster backup run {database}"
)


def preconditions(live: Live, node: str) -> Preconditions:
    """Return the preconditions for restoring the node: it gets no writes, and another node is healthy."""
    nodes = members(live)
    others = [name for name, row in nodes.items() if name != node and takes_part(row)]
    hint = "see: cluster status; after an outage of all nodes: cluster recover"
    no_source = None if others else (f"no other node than {node} is healthy", hint)
    in_use = ""
    if others and (balancers.writer(live) == node or (nodes[node]["state"] and has_writes(live, node))):
        move = f"first: cluster switchover {live.name}"
        in_use = move if live.database.through else "connect its clients to another node"
    stake = f"the data of {node} is set aside; until it is back, {live.name} runs on {' and '.join(others)}"
    will = f"restore {node} from a backup, then fetch newer changes from the other nodes' caches"
    return Preconditions(evidence(nodes), no_source, in_use, will, stake)


def has_writes(live: Live, node: str) -> bool:
    """Return whether applications write to a node, by reading its commit counter twice, one second apart."""
    answer = live.run(node, SAMPLE)
    return len({line.split("\t")[-1] for line in answer.out.splitlines()}) > 1


def caches(live: Live, node: str) -> dict[str, Cache]:
    """Return the caches of the other nodes. Raises ClusterError if none of them answers."""
    others = [name for name in live.nodes if name != node]
    caches_by_node = {name: parse_cache(answer) for name, answer in outcomes(live, others, QUESTION).items()}
    answering = {name: cache for name, cache in caches_by_node.items() if cache and cache.group}
    if not answering:
        raise refused("no other node answers", "the state of the group is unknown", "see: cluster status")
    return answering


def remaining_changes(live: Live, node: str, restored: RestoredPosition) -> str:
    """Return a sentence about the changes the node will fetch. Raises ClusterError if it cannot join by IST."""
    other_caches = caches(live, node)
    if why := refusal(restored, other_caches):
        hint = COPY_HINT.format(node=node, database=live.name)
        raise ClusterError(f"{node} cannot be restored from this backup", why=why, hint=hint)
    last = max(cache.last for cache in other_caches.values())
    behind = f"starts at {restored.seqno} of {last}" if restored.seqno else "starts where the backup ends"
    cached = f"they have all changes after {required_seqno(other_caches)}"
    return f"{node} {behind} and fetches the rest from the other nodes' caches: {cached}; no full copy is needed"


def history(live: Live, node: str, restored: RestoredPosition) -> Sequence[str]:
    """Return the `gtid_binlog_state` that a node would have at the restored position."""
    return gtid.history_until(next(iter(caches(live, node).values())).history, restored.gtid)


def carry_out(live: Live, node: str, _restored: RestoredPosition) -> None:
    """Start the node, wait until it is synced, and check its GTIDs."""
    start_again(live, node)
    check_joined(live, node)
    live.tell("", f"{node} is a member of {live.name} again")


def check_joined(live: Live, node: str) -> None:
    """Tell the user if the node received a full copy. Raises ClusterError if its GTIDs differ from the group's."""
    if not step(live, node, "look")["own"]:
        live.tell("", f"the caches no longer had all changes: {node} received a full copy from another node")
    refuse_other_gtids(live, node)


def start_again(live: Live, node: str) -> None:
    """Start the node with its current data, and wait until it is synced. Raises ClusterError if it stops."""
    if not step(live, node, "look")["running"]:
        step(live, node, "join")
    deadline = time.monotonic() + JOIN_SECONDS
    while not takes_part(row := members(live)[node]):
        state = step(live, node, "look")
        if state["unit"] in ("failed", "inactive") or time.monotonic() > deadline:
            reason = live.run(node, LAST_ERRORS).out.strip() or f"its unit is {state['unit']}"
            hint = f"see: cluster logs -n {node}; to go back: cluster restore {live.name} --node {node} --undo"
            raise ClusterError(f"{node} did not join its group", why=reason, hint=hint)
        live.tell(node, f"joining ({row['state'] or 'its server starts'}), {state['data'] >> 20} MB received")
        time.sleep(PERIOD)


def refuse_other_gtids(live: Live, node: str) -> None:
    """Raise ClusterError if the node's GTIDs differ from those of the other nodes. That would break backups."""
    other = next(name for name, row in members(live).items() if name != node and takes_part(row))
    domain = int(live.ask(other, "SELECT @@wsrep_gtid_domain_id")[0][0])
    before, own, after = (
        gtid.last_sequences(live.ask(name, SYNCED_POSITION, JOIN_SECONDS)[0][0]).get(domain, 0)
        for name in (other, node, other)
    )
    if not before <= own <= after:
        raise ClusterError(
            f"{node} assigns other GTIDs than the other nodes",
            why=f"its last transaction is {own}; the other nodes had {before} before and {after} after that",
            hint=COPY_HINT.format(node=node, database=live.name),
        )
