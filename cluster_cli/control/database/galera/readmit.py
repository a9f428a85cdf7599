"""After a Galera node was restored from a backup, let it rejoin its group by incremental state transfer (IST)."""

import time
from collections.abc import Sequence

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.database import balancers
from cluster_cli.control.database.exchange import run_step
from cluster_cli.control.database.galera.incremental_transfer import (
    CACHE_QUERY,
    Cache,
    parse_cache,
    refusal_reason,
    required_seqno,
)
from cluster_cli.control.database.galera.nodes import describe_nodes, member_states
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.mode import Preconditions
from cluster_cli.control.database.restored_position import RestoredPosition
from cluster_cli.control.live import collect_outcomes
from cluster_cli.control.plan import refusal_error
from cluster_cli.services.database.galera_status import is_healthy_member
from cluster_cli.services.database.sql import MARIADB_COMMAND
from cluster_node.mariadb import gtid

JOIN_SECONDS = 86400.0
POLL_SECONDS = 1.0
COMMITS_QUERY = "SHOW STATUS LIKE 'wsrep_local_commits'"
SAMPLE_COMMITS = f'{MARIADB_COMMAND} -BNe "{COMMITS_QUERY}; DO SLEEP(1); {COMMITS_QUERY}"'
SYNCED_POSITION = "SET SESSION wsrep_sync_wait = 1; SELECT @@gtid_binlog_pos"
LAST_ERRORS = "journalctl -u mariadb -n 12 --no-pager -o cat | grep -E 'ERROR|FATAL|failed' | tail -n 3"
COPY_HINT = (
    "to copy the data from another node, move the files in /var/lib/mysql on {node} elsewhere, then run "
    "`cluster up --only database`; or make a newer backup: cluster backup run {database}"
)


def preconditions(live: LiveDatabase, node: str) -> Preconditions:
    """Check the conditions for restoring a node: the node must get no writes, and another node must be healthy."""
    nodes = member_states(live)
    others = [name for name, row in nodes.items() if name != node and is_healthy_member(row)]
    hint = "see: cluster status; after an outage of all nodes: cluster recover"
    no_source = None if others else (f"no node other than {node} is healthy", hint)
    in_use_hint = ""
    if others and (balancers.current_writer(live) == node or (nodes[node]["state"] and has_writes(live, node))):
        switchover_hint = f"first: cluster switchover {live.name}"
        in_use_hint = switchover_hint if live.database.through else "connect its clients to another node"
    stake = f"the data of {node} will be set aside; meanwhile, {live.name} will run on {' and '.join(others)}"
    description = f"restore {node} from a backup, then fetch newer changes from the other nodes' caches"
    return Preconditions(describe_nodes(nodes), no_source, in_use_hint, description, stake)


def has_writes(live: LiveDatabase, node: str) -> bool:
    """Return whether applications write to a node. Its commit counter is read twice, one second apart."""
    result = live.run(node, SAMPLE_COMMITS)
    return len({line.split("\t")[-1] for line in result.out.splitlines()}) > 1


def cache_states(live: LiveDatabase, node: str) -> dict[str, Cache]:
    """Return the cache state of each of the other nodes. Raises ClusterError if none of them responds."""
    others = [name for name in live.nodes if name != node]
    caches_by_node = {
        name: parse_cache(result) for name, result in collect_outcomes(live, others, CACHE_QUERY).items()
    }
    responding = {name: cache for name, cache in caches_by_node.items() if cache and cache.group}
    if not responding:
        raise refusal_error("no other node answers", "the state of the group is unknown", "see: cluster status")
    return responding


def remaining_changes(live: LiveDatabase, node: str, restored: RestoredPosition) -> str:
    """Describe the changes that the node will fetch. Raises ClusterError if the node cannot join by IST."""
    other_caches = cache_states(live, node)
    if reason := refusal_reason(restored, other_caches):
        hint = COPY_HINT.format(node=node, database=live.name)
        raise ClusterError(f"{node} cannot be restored from this backup", why=reason, hint=hint)
    last = max(cache.last for cache in other_caches.values())
    start_text = (
        f"starts at change {restored.seqno} of {last}" if restored.seqno else "starts where the backup ends"
    )
    cache_text = f"which have all changes after {required_seqno(other_caches)}"
    return (
        f"{node} {start_text} and fetches the rest from the other nodes' caches, "
        f"{cache_text}; no full copy is needed"
    )


def gtid_history(live: LiveDatabase, node: str, restored: RestoredPosition) -> Sequence[str]:
    """Return the `gtid_binlog_state` that a node would have at the restored position."""
    return gtid.history_until(next(iter(cache_states(live, node).values())).history, restored.gtid)


def carry_out(live: LiveDatabase, node: str, _restored: RestoredPosition) -> None:
    """Start the node, wait until it is synced, and check its GTIDs."""
    start_node(live, node)
    check_joined(live, node)
    live.report("", f"{node} is a member of {live.name} again")


def check_joined(live: LiveDatabase, node: str) -> None:
    """Tell the user if the node received a full copy. Raises ClusterError if its GTIDs differ from the group's."""
    if not run_step(live, node, "look")["own"]:
        live.report("", f"the caches no longer had all changes: {node} received a full copy from another node")
    refuse_diverged_gtids(live, node)


def start_node(live: LiveDatabase, node: str) -> None:
    """Start the node with its current data, and wait until it is synced. Raises ClusterError on failure."""
    if not run_step(live, node, "look")["running"]:
        run_step(live, node, "join")
    deadline = time.monotonic() + JOIN_SECONDS
    while not is_healthy_member(row := member_states(live)[node]):
        state = run_step(live, node, "look")
        if state["unit"] in ("failed", "inactive") or time.monotonic() > deadline:
            reason = live.run(node, LAST_ERRORS).out.strip() or f"its unit is {state['unit']}"
            hint = f"see: cluster logs -n {node}; to go back: cluster restore {live.name} --node {node} --undo"
            raise ClusterError(f"{node} did not join its group", why=reason, hint=hint)
        live.report(
            node, f"joining ({row['state'] or 'its server is starting'}), {state['data'] >> 20} MB received"
        )
        time.sleep(POLL_SECONDS)


def refuse_diverged_gtids(live: LiveDatabase, node: str) -> None:
    """Raise ClusterError if the node's GTIDs differ from the other nodes'. A difference would break backups."""
    other = next(name for name, row in member_states(live).items() if name != node and is_healthy_member(row))
    domain = int(live.query(other, "SELECT @@wsrep_gtid_domain_id")[0][0])
    before, node_sequence, after = (
        gtid.last_sequences(live.query(name, SYNCED_POSITION, JOIN_SECONDS)[0][0]).get(domain, 0)
        for name in (other, node, other)
    )
    if not before <= node_sequence <= after:
        raise ClusterError(
            f"the GTIDs of {node} differ from those of the other nodes",
            why=f"its last transaction is {node_sequence}, but the other nodes were between {before} and {after}",
            hint=COPY_HINT.format(node=node, database=live.name),
        )
