"""What a node may do, given the record and the states of the other nodes. These are pure functions."""

from collections.abc import Iterable, Mapping, Sequence

from cluster_node.sites.record import Record
from cluster_node.sites.state import NodeState, has_all_of, shares_history

States = Mapping[str, NodeState]  # the nodes that answer, by name


def at_site(states: States, site: str) -> list[NodeState]:
    """Return the states of the nodes of a site."""
    return [state for state in states.values() if state.site == site]


def all_members(node: NodeState, states: States, record: Record) -> list[NodeState] | None:
    """Return the states of all members of a node's group; None if one of them has not acted on the record yet."""
    found = [states[name] for name in node.members if name in states and states[name].term == record.term]
    return found if node.member and len(found) == len(node.members) else None


def is_leader(node: NodeState, states: States) -> bool:
    """Return whether a node acts for its site. The leader is the first answering member with `may_write` set."""
    return node.node == next((name for name in node.members if name in states and states[name].may_write), None)


def may_act_alone(node: NodeState, states: States, record: Record) -> bool:
    """Return whether a node is the leader, and knows that no other member applies changes of the other site."""
    members = all_members(node, states, record)
    if members is None or not is_leader(node, states):
        return False
    return not any(member.is_receiving for member in members if member.node != node.node)


def is_closed(node: NodeState, states: States) -> bool:
    """Return whether no member of a node's group takes writes."""
    return not any(states[name].writable for name in node.members if name in states)


def has_last_writes(node: NodeState, other_site: Sequence[NodeState], states: States, record: Record) -> bool:
    """Return whether the other site has stopped all writes, and the node has every one of them."""
    members = [state for state in other_site if state.member]
    if not any(member.may_write for member in members):  # a replica may lack writes of its primary
        return False
    if any(all_members(member, states, record) is None for member in members):
        return False
    return not any(state.writable for state in other_site) and all(has_all_of(node, each) for each in members)


def preferred(sources: Sequence[NodeState]) -> Sequence[NodeState]:
    """Return the replicas among the sources, or all sources if none is a replica.

    A primary sends a change before a replica has it. If the primary then fails, its site loses that change.
    """
    return [source for source in sources if not source.may_write] or sources


def is_older_report(source: NodeState, node: NodeState) -> bool:
    """Return whether the source's report is outdated: the node already has a newer history of that site."""
    return node.history is not None and node.history.site == source.site and shares_history(source, node)


def has_lost_data(node: NodeState, other_site: Sequence[NodeState], record: Record) -> bool:
    """Return whether a node of the active site lacks data that the site once had.

    That happens if its machines were replaced, or were put back to an earlier state.
    """
    others = [state for state in other_site if state.member and state.history]
    if node.history is None:
        return bool(others) or (record.term, record.step) != (0, 0)
    return node.owns_history and any(has_all_of(each, node) and not has_all_of(node, each) for each in others)


def last_agreement(agreed: Mapping[str, float], other_site: Sequence[str], witness: Iterable[str]) -> float:
    """Return when the witness, or a majority of the other site, last agreed that this site is the active one.

    A promotion of the other site changes the record on the witness and on a majority of that site. So this site
    gets no further agreement afterwards.

    Args:
        agreed: For each node, the time of the last request that it answered with the same term.
        other_site: All nodes of the other site.
        witness: The witness, if there is one.
    """
    times = sorted((agreed.get(node, 0.0) for node in other_site), reverse=True)
    return max([times[len(times) // 2], *(agreed.get(node, 0.0) for node in witness)])
