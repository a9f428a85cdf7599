"""The reports that cluster-sites.service (cluster_node/sites) writes on the nodes of a pair of sites."""

import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from cluster_cli.base.outcome import Outcome
from cluster_cli.topology.site_pairs import Pair
from cluster_node.sites.record import Record
from cluster_node.sites.state import NodeState, furthest

PROGRAM = "python3 -IB /usr/local/lib/cluster/sites"
REPORTS = "/run/cluster-sites"
COPY_NOTE = "/var/lib/cluster-sites/copy"
RECENT_SECONDS = 15  # an older report is ignored, because the service that wrote it has stopped


def question(pair: Pair) -> str:
    """Return the shell command that prints the report of a node, and its note about an unfinished copy."""
    report = f"find {REPORTS}/{pair.first}.json -newermt '-{RECENT_SECONDS} seconds' -exec cat {{}} +"
    note = "" if pair.is_share else f"cat {COPY_NOTE} 2>/dev/null; "
    return f"{report} 2>/dev/null; echo; {note}true"


@dataclass(frozen=True)
class Reports:
    """The reports of the nodes of both sites, and of the witness.

    Attributes:
        reached: The nodes that answered over SSH.
        records: The record of each node on which cluster-sites.service runs.
        states: The state of each data node on which cluster-sites.service runs.
        copies: The note of each node whose data is being replaced. It has the keys `seed` and `began`.
    """

    pair: Pair
    reached: frozenset[str]
    records: Mapping[str, Record]
    states: Mapping[str, NodeState]
    copies: Mapping[str, Mapping[str, str]]

    @classmethod
    def of(cls, pair: Pair, outcomes: Mapping[str, Outcome]) -> "Reports":
        """Parse each node's output of the shell command that `question` returns."""
        lines = {node: each.stdout.partition("\n") for node, each in outcomes.items() if each.rc == 0}
        reports = {node: json.loads(report) for node, (report, _, _) in lines.items() if report.strip()}
        return cls(
            pair,
            frozenset(lines),
            {node: Record(**report["record"]) for node, report in reports.items()},
            {node: NodeState.from_json(report["state"]) for node, report in reports.items() if report["state"]},
            {
                node: json.loads(note)
                for node, (_, _, note) in lines.items()
                if note.strip() and node in pair.data_nodes
            },
        )

    @property
    def record(self) -> Record:
        """Return the newest record."""
        return max(self.records.values(), key=lambda each: each.order, default=Record(self.pair.first))

    def at(self, site: str) -> list[NodeState]:
        """Return the states of the nodes of a site."""
        return [state for state in self.states.values() if state.site == site]

    def notes_at(self, nodes: Iterable[str]) -> dict[str, Mapping[str, str]]:
        """Return the note of each of these nodes that has an unfinished copy."""
        return {node: self.copies[node] for node in nodes if node in self.copies}

    def silent_members(self) -> list[str]:
        """Return the nodes whose server is a group member, but whose cluster-sites.service does not report."""
        members = (node for state in self.states.values() for node in state.members)
        return sorted({node for node in members if node not in self.states})

    def latest(self, site: str) -> NodeState | None:
        """Return the member of a site that has the latest position; None if the site does not work."""
        return furthest(self.at(site)) if any(state.may_write for state in self.at(site)) else None

    def takes_writes(self, site: str) -> bool:
        """Return whether a node of a site is writable."""
        return any(state.member and state.writable for state in self.at(site))

    def receiver(self, site: str) -> NodeState | None:
        """Return the node through which a site follows the other one; None if it does not follow."""
        return next((state for state in self.at(site) if state.follows), None)

    def delay(self, site: str) -> float | None:
        """Return the seconds that a site is behind the other one; None if that is unknown."""
        return min(
            (state.delay for state in self.at(site) if state.member and state.delay is not None), default=None
        )

    def backlog(self, site: str) -> int | None:
        """Return how many of the other site's transactions `site` is known to lack."""
        return min((state.backlog for state in self.at(site) if state.backlog is not None), default=None)

    def has_data(self, site: str) -> bool:
        """Return whether a site has ever taken writes, or has had a complete copy of the other one."""
        return any(state.history or state.mark for state in self.at(site))

    def copy_seconds(self, site: str) -> float:
        """Return how long the last copy of a share's files to this site took; 0 if that is unknown."""
        return max((state.copy_seconds or 0.0 for state in self.at(site)), default=0.0)

    def saved(self, site: str) -> list[str]:
        """Return the directories in which a site of a share has saved files."""
        return sorted({name for state in self.at(site) for name in state.saved})

    @property
    def outage(self) -> str:
        """Return the words for a site whose nodes answer, but do not work."""
        return "most of its copies are down" if self.pair.is_share else "its group is down"

    def needs_copy(self, site: str) -> bool:
        """Return whether a site can follow only with a new copy of the data."""
        return any(state.needs_copy and (state.member or state.node in self.copies) for state in self.at(site))

    def problem(self, site: str) -> str:
        """Return why a site does not take writes or does not follow, as far as its nodes know."""
        if not self.at(site):
            return "none of its nodes answers"
        members = sorted(
            (state for state in self.at(site) if state.member),
            key=lambda state: (not state.needs_copy, not state.may_write),
        )
        return next((state.problem for state in members if state.problem), "") if members else self.outage
