"""Read the reports that cluster-sites.service (cluster_node/sites) writes on the nodes.

The reports describe a database or a file share that is replicated between two sites.
"""

import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from cluster_cli.base.outcome import Outcome
from cluster_cli.topology.site_pairs import Pair
from cluster_node.sites.record import Record
from cluster_node.sites.state import NodeState, most_advanced

PROGRAM = "python3 -IB /usr/local/lib/cluster/sites"
REPORT_DIRECTORY = "/run/cluster-sites"
COPY_NOTE = "/var/lib/cluster-sites/copy"
MAX_AGE_SECONDS = 15  # an older report is ignored, because the service that wrote it has stopped


def report_command(pair: Pair) -> str:
    """Return the shell command that prints a node's report and its copy note.

    The copy note is a file that exists only while the node's data is being replaced with the other site's data.
    """
    report = f"find {REPORT_DIRECTORY}/{pair.first}.json -newermt '-{MAX_AGE_SECONDS} seconds' -exec cat {{}} +"
    note = "" if pair.is_share else f"cat {COPY_NOTE} 2>/dev/null; "
    return f"{report} 2>/dev/null; echo; {note}true"


@dataclass(frozen=True)
class Reports:
    """The reports from the nodes at both sites, and from the witness (a node at a third site).

    Attributes:
        reached: The nodes that responded over SSH.
        records: For each node on which cluster-sites.service runs, its record of which site is active.
        states: The state of each data node on which cluster-sites.service runs.
        copies: The copy note of each node whose data is being replaced with the other site's data. A note has the
            keys `seed` (the node that received the data from the other site) and `began`.
    """

    pair: Pair
    reached: frozenset[str]
    records: Mapping[str, Record]
    states: Mapping[str, NodeState]
    copies: Mapping[str, Mapping[str, str]]

    @classmethod
    def parse(cls, pair: Pair, outcomes: Mapping[str, Outcome]) -> "Reports":
        """Parse each node's output of the shell command that `report_command` returns."""
        lines = {node: outcome.stdout.partition("\n") for node, outcome in outcomes.items() if outcome.rc == 0}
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
        """Return the newest record of which site is active."""
        return max(self.records.values(), key=lambda record: record.order, default=Record(self.pair.first))

    def states_at(self, site: str) -> list[NodeState]:
        """Return the states of a site's nodes."""
        return [state for state in self.states.values() if state.site == site]

    def copy_notes(self, nodes: Iterable[str]) -> dict[str, Mapping[str, str]]:
        """Return the notes about unfinished data copies on these nodes, by node."""
        return {node: self.copies[node] for node in nodes if node in self.copies}

    def unreported_members(self) -> list[str]:
        """Return the nodes that are members of a site's replication group, but have no current report."""
        members = (node for state in self.states.values() for node in state.members)
        return sorted({node for node in members if node not in self.states})

    def latest_member(self, site: str) -> NodeState | None:
        """Return the member of the site's replication group that has the newest data.

        Return None if none of the site's nodes is eligible to accept writes.
        """
        return (
            most_advanced(self.states_at(site)) if any(state.may_write for state in self.states_at(site)) else None
        )

    def accepts_writes(self, site: str) -> bool:
        """Return whether any node at a site is writable."""
        return any(state.member and state.writable for state in self.states_at(site))

    def receiver(self, site: str) -> NodeState | None:
        """Return the node through which a site replicates from the other site; None if there is none."""
        return next((state for state in self.states_at(site) if state.follows), None)

    def delay(self, site: str) -> float | None:
        """Return how many seconds a site lags behind the other site; None if that is unknown."""
        return min(
            (state.delay for state in self.states_at(site) if state.member and state.delay is not None),
            default=None,
        )

    def backlog(self, site: str) -> int | None:
        """Return how many transactions `site` lacks, compared with the other site's report; None if unknown."""
        return min((state.backlog for state in self.states_at(site) if state.backlog is not None), default=None)

    def has_data(self, site: str) -> bool:
        """Return whether a site has ever accepted writes, or has ever had a full copy of the other site's data."""
        return any(state.history or state.mark for state in self.states_at(site))

    def copy_seconds(self, site: str) -> float:
        """Return how many seconds the last transfer of a share's files to this site took; 0 if unknown."""
        return max((state.copy_seconds or 0.0 for state in self.states_at(site)), default=0.0)

    def saved_directories(self, site: str) -> list[str]:
        """Return the directories in which a share's old files are kept.

        These are the files that were replaced by a transfer from the other site.
        """
        return sorted({name for state in self.states_at(site) for name in state.saved})

    @property
    def outage_message(self) -> str:
        """Return the message for a site that is down although its nodes respond."""
        return "most of its bricks are down" if self.pair.is_share else "its group is down"

    def needs_copy(self, site: str) -> bool:
        """Return whether a site needs a new copy of the data before it can replicate from the other site."""
        return any(
            state.needs_copy and (state.member or state.node in self.copies) for state in self.states_at(site)
        )

    def problem(self, site: str) -> str:
        """Return why a site does not accept writes or does not replicate, as far as its nodes know."""
        if not self.states_at(site):
            return "none of its nodes answers"
        members = sorted(
            (state for state in self.states_at(site) if state.member),
            key=lambda state: (not state.needs_copy, not state.may_write),
        )
        return next((state.problem for state in members if state.problem), "") if members else self.outage_message
