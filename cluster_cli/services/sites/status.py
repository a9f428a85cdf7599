"""The state of databases and shares with two sites. The two sites of one database or share are called a pair."""

from collections.abc import Iterator, Mapping, Sequence
from typing import TypedDict

from cluster_cli.base.counts import count
from cluster_cli.base.durations import short_duration
from cluster_cli.contract.document import Document, writer_row
from cluster_cli.contract.host import Host
from cluster_cli.contract.site_reports import Reports, report_command
from cluster_cli.contract.status import QueryResults, Status, StatusProblem
from cluster_cli.contract.unknown import balancer_evidence, unknown_problem
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.site_pairs import Pair, all_pairs, pairs_on, share_site_settings


class WitnessRow(TypedDict):
    """The witness of a pair, and whether it answers."""

    node: str
    answers: bool


class PairRow(TypedDict):
    """A pair's entry in the status document."""

    kind: str
    active: str
    passive: str
    moving: bool
    writable: list[str]
    down: bool
    complete: bool
    receiver: str | None
    source: str | None
    delay_seconds: float | None
    backlog: int | None
    needs_copy: bool
    why: dict[str, str]
    saved: dict[str, list[str]]
    unknown: dict[str, list[str]]
    witness: WitnessRow | None


def queries(topology: Topology, host: Host) -> dict[str, str]:
    """Return the status command for each pair of sites to which a node belongs."""
    return {f"sites/{pair.first}": report_command(pair) for pair in pairs_on(topology, host.name)}


def describe_pairs(answers: QueryResults) -> dict[str, PairRow]:
    """Return the state of each pair."""
    return {
        pair.first: describe_pair(
            Reports.parse(pair, answers.for_query(f"sites/{pair.first}")),
            {site: site_nodes(answers.topology, pair, site) for site in pair.sites},
        )
        for pair in all_pairs(answers.topology)
    }


def site_nodes(topology: Topology, pair: Pair, site: str) -> tuple[str, ...]:
    """Return the nodes of a site that report its state."""
    nodes = topology.shares[site].members if pair.is_share else topology.databases[site].nodes
    return tuple(node for node in nodes if node in pair.data_nodes)


def describe_pair(reports: Reports, nodes_by_site: Mapping[str, Sequence[str]] = {}) -> PairRow:
    """Return the state of a pair (docs/reference/status.md). `nodes_by_site` has the nodes that were asked."""
    pair, record = reports.pair, reports.record
    passive, witness = pair.other(record.active), pair.settings.witness
    node = reports.receiver(passive)
    return {
        "kind": pair.kind,
        "active": record.active,
        "passive": passive,
        "moving": record.moving,
        "writable": [site for site in pair.sites if reports.accepts_writes(site)],
        "down": bool(reports.states_at(record.active)) and not reports.latest_member(record.active),
        "complete": bool(reports.latest_member(record.active)) and not reports.needs_copy(record.active),
        "receiver": node.node if node else None,
        "source": node.receiver.source if node and node.receiver else None,
        "delay_seconds": reports.delay(passive),
        "backlog": reports.backlog(passive),
        "needs_copy": reports.needs_copy(passive),
        "why": {site: reports.problem(site) for site in pair.sites},
        "saved": {site: saved for site in pair.sites if (saved := reports.saved_directories(site))},
        "unknown": {
            site: [node for node in nodes_by_site.get(site, ()) if node not in reports.reached]
            for site in pair.sites
        },
        "witness": {"node": witness, "answers": witness in reports.records} if witness else None,
    }


def problems(topology: Topology, document: Document) -> Iterator[StatusProblem]:
    """Yield the problems of each pair."""
    pairs_by_name = {pair.first: pair for pair in all_pairs(topology)}
    for name, row in STATUS.of(document).items():
        pair = pairs_by_name[name]
        fenced = not pair.is_share and writer_row(document, "databases", row["active"])["fenced"]
        seen_up = None if pair.is_share else writer_row(document, "databases", row["active"]).get("seen_up")
        yield from write_problems(name, row, fenced=fenced, seen_up=seen_up)
        yield from replication_problems(row, max_lag(topology, pair, row["passive"]))
        if (witness := row["witness"]) and not witness["answers"]:
            text = f"{witness['node']}, the witness of {name}, does not answer"
            yield StatusProblem(text, f"cluster logs -n {witness['node']} -s cluster-sites")


def max_lag(topology: Topology, pair: Pair, site: str) -> float:
    """Return how many seconds a site is allowed to lag behind the other site."""
    return (share_site_settings(topology, pair) if pair.is_share else topology.databases[site]).max_lag / SECOND


def write_problems(
    name: str, row: PairRow, *, fenced: bool, seen_up: list[str] | None = None
) -> Iterator[StatusProblem]:
    """Yield a problem unless the active site is the only site that accepts writes.

    Two cases are skipped here, because the status of the database or share already reports them. The first is a
    database that is fenced (deliberately kept from accepting writes). The second is an active site that is down
    although its nodes respond. That site can be started again without data loss, so there is no need to promote
    the passive site.

    `seen_up` has the nodes that pass the load balancers' check for writes, or is None if none of them reports.
    """
    active, passive = row["active"], row["passive"]
    if passive in row["writable"] and not row["moving"]:
        text = f"{passive} accepts writes, although {active} is the active site of {name}"
        yield StatusProblem(text, f"cluster site promote {active}")
    elif row["moving"]:
        text = f"writes to {name} are paused until {active} has caught up with {passive}"
        yield StatusProblem(text, f"cluster site switch {active}")
    elif not row["writable"] and not fenced and row["unknown"][active] and seen_up != []:
        evidence = balancer_evidence(seen_up)
        can_promote = not (evidence or row["down"] or row["complete"] or row["unknown"][passive])
        yield unknown_problem(
            f"unknown whether the active site {active} accepts writes",
            row["unknown"][active],
            evidence=evidence,
            if_down=f"cluster site promote {passive} --dry-run" if can_promote else "",
        )
    elif not row["writable"] and not fenced and not row["down"]:
        reason = row["why"][active] or "it is still starting"
        candidate = active if row["complete"] else passive
        yield StatusProblem(
            f"the active site {active} accepts no writes: {reason}", f"cluster site promote {candidate} --dry-run"
        )


def replication_problems(row: PairRow, max_lag: float) -> Iterator[StatusProblem]:
    """Yield a problem if the passive site does not replicate from the active site, or is too far behind."""
    active, passive = row["active"], row["passive"]
    if row["moving"] or active not in row["writable"]:
        return
    if not row["needs_copy"] and not row["receiver"] and row["unknown"][passive]:
        yield unknown_problem(f"unknown whether {passive} follows {active}", row["unknown"][passive])
    elif row["needs_copy"] or not row["receiver"]:
        reason = row["why"][passive] or "replication is starting"
        hint = "cluster logs -s cluster-sites" if row["kind"] == "share" else f"cluster site rejoin {passive}"
        yield StatusProblem(f"{passive} does not follow {active}: {reason}", hint)
    elif row["kind"] == "share" and row["delay_seconds"] is None:
        yield StatusProblem(f"{passive} is still copying the files of {active}", f"cluster site rejoin {passive}")
    elif row["delay_seconds"] is None or row["delay_seconds"] > max_lag:
        yield StatusProblem(f"{passive} is {lag_text(row)} {active}", "cluster status --watch")


def lag_text(row: PairRow) -> str:
    """Return how far the passive site is behind, as a phrase such as "2 s and 14 transactions behind"."""
    amounts = [] if row["delay_seconds"] is None else [short_duration(row["delay_seconds"])]
    if row["kind"] == "share":
        return f"{amounts[0]} behind" if amounts else "first copy in progress"
    return " and ".join([*amounts, count(row["backlog"] or 0, "transaction")]) + " behind"


def table_rows(part: Mapping[str, PairRow]) -> Iterator[tuple[str, str]]:
    """Yield a row for each pair."""
    for name, row in part.items():
        following = f"follows (from {row['source']} to {row['receiver']}), {lag_text(row)}"
        active = "is taking over" if row["moving"] else "is active"
        not_following = "is in an unknown state" if row["unknown"][row["passive"]] else "does not follow"
        passive = following if row["receiver"] else not_following
        yield f"sites of {name}", f"{row['active']} {active}; {row['passive']} {passive}"
        for site in row["saved"]:
            yield "  saved files", f"cluster site writes {site}"


STATUS: Status[dict[str, PairRow]] = Status("sites", queries, describe_pairs, problems, table_rows)
