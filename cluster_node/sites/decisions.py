"""Decide what a node is allowed to do, given the other nodes' states and the record that names the active site.

All functions are pure. A site begins a new "history" each time it starts to accept writes (see state.py). The
record's "term" is a number that grows whenever an operator chooses the active site (see record.py).
"""

from collections.abc import Iterable, Mapping, Sequence

from cluster_node.sites.record import Record
from cluster_node.sites.state import NodeState, has_all_of, shares_history

States = Mapping[str, NodeState]  # the states of the nodes that respond, by node name


def states_at_site(states: States, site: str) -> list[NodeState]:
    """Return the states of the nodes of a site."""
    return [state for state in states.values() if state.site == site]


def all_members(node: NodeState, states: States, record: Record) -> list[NodeState] | None:
    """Return the states of all members of a node's group, or None if a member has not acted on the record yet."""
    members = [states[name] for name in node.members if name in states and states[name].term == record.term]
    return members if node.member and len(members) == len(node.members) else None


def is_leader(node: NodeState, states: States) -> bool:
    """Return whether a node is its site's leader: the first member that responds and has `may_write` set."""
    return node.node == next((name for name in node.members if name in states and states[name].may_write), None)


def may_act_alone(node: NodeState, states: States, record: Record) -> bool:
    """Return whether a node is the leader, and knows that no other member applies the other site's changes."""
    members = all_members(node, states, record)
    if members is None or not is_leader(node, states):
        return False
    return not any(member.is_receiving for member in members if member.node != node.node)


def is_group_read_only(node: NodeState, states: States) -> bool:
    """Return whether all responding members of a node's group are read-only."""
    return not any(states[name].writable for name in node.members if name in states)


def has_last_writes(node: NodeState, other_site: Sequence[NodeState], states: States, record: Record) -> bool:
    """Return whether the other site has stopped all writes, and `node` has all of that site's writes."""
    members = [state for state in other_site if state.member]
    if not any(member.may_write for member in members):  # only replicas respond, and they may lack some writes
        return False
    if any(all_members(member, states, record) is None for member in members):
        return False
    return not any(state.writable for state in other_site) and all(has_all_of(node, peer) for peer in members)


def preferred_sources(sources: Sequence[NodeState]) -> Sequence[NodeState]:
    """Return the replicas among the sources, or all sources if none is a replica.

    Replicas are safer sources. The other site's primary can send a change here before that site's replicas have
    the change. If the primary then fails, the other site loses a change that this site has already received.
    """
    return [source for source in sources if not source.may_write] or sources


def is_outdated_report(source: NodeState, node: NodeState) -> bool:
    """Return whether the state that the source has reported is outdated.

    That is the case if `node` has already received a newer history that the source's site has written.
    """
    return node.history is not None and node.history.site == source.site and shares_history(source, node)


def has_lost_data(node: NodeState, other_site: Sequence[NodeState], record: Record) -> bool:
    """Return whether a node of the active site lacks data that the site once had.

    That happens if the site's machines were replaced, or were rolled back to an earlier state.
    """
    others = [state for state in other_site if state.member and state.history]
    if node.history is None:
        return bool(others) or (record.term, record.step) != (0, 0)
    return node.owns_history and any(has_all_of(other, node) and not has_all_of(node, other) for other in others)


def last_agreement(agreed_at: Mapping[str, float], other_site: Sequence[str], witness: Iterable[str]) -> float:
    """Return when the witness, or a majority of the other site, last agreed that this site is active.

    Promoting the other site changes the record on the witness and on a majority of that site's nodes. After a
    promotion, the returned time therefore stops advancing.

    Args:
        agreed_at: For each other node whose record has the same term, when this node sent the last request that
            the other node answered.
        other_site: All nodes of the other site.
        witness: The witness, if there is one.
    """
    times = sorted((agreed_at.get(node, 0.0) for node in other_site), reverse=True)
    return max([times[len(times) // 2], *(agreed_at.get(node, 0.0) for node in witness)])
