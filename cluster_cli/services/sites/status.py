"""The state of databases and shares with two sites."""

from collections.abc import Iterator, Mapping
from typing import Any

from cluster_cli.base.counts import count
from cluster_cli.base.durations import short_duration
from cluster_cli.contract.host import Host
from cluster_cli.contract.site_reports import Reports, question
from cluster_cli.contract.status import Answers, Status, StatusProblem
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.model import Topology
from cluster_cli.topology.site_pairs import Pair, all_pairs, pairs_on, share_site

Row = Mapping[str, Any]


def questions(topology: Topology, host: Host) -> dict[str, str]:
    """Return the command for each pair of a node."""
    return {f"sites/{pair.first}": question(pair) for pair in pairs_on(topology, host.name)}


def described_all(answers: Answers) -> dict[str, Any]:
    """Return the state of each pair."""
    known = all_pairs(answers.topology)
    return {pair.first: described(Reports.of(pair, answers.to(f"sites/{pair.first}"))) for pair in known}


def described(reports: Reports) -> dict[str, Any]:
    """Return the state of a pair (docs/reference/status.md)."""
    pair, record = reports.pair, reports.record
    passive, witness = pair.other(record.active), pair.settings.witness
    node = reports.receiver(passive)
    return {
        "kind": pair.kind,
        "active": record.active,
        "passive": passive,
        "moving": record.moving,
        "writable": [site for site in pair.sites if reports.takes_writes(site)],
        "down": bool(reports.at(record.active)) and not reports.latest(record.active),
        "complete": bool(reports.latest(record.active)) and not reports.needs_copy(record.active),
        "receiver": node.node if node else None,
        "source": node.receiver.source if node and node.receiver else None,
        "delay_seconds": reports.delay(passive),
        "backlog": reports.backlog(passive),
        "needs_copy": reports.needs_copy(passive),
        "why": {site: reports.problem(site) for site in pair.sites},
        "saved": {site: saved for site in pair.sites if (saved := reports.saved(site))},
        "witness": {"node": witness, "answers": witness in reports.records} if witness else None,
    }


def problems(topology: Topology, document: Mapping[str, Any]) -> Iterator[StatusProblem]:
    """Yield the problems of each pair."""
    known = {pair.first: pair for pair in all_pairs(topology)}
    for name, row in document["sites"].items():
        pair = known[name]
        fenced = not pair.is_share and document["databases"][row["active"]]["fenced"]
        yield from problems_of_writes(name, row, fenced=fenced)
        yield from problems_of_following(row, max_lag(topology, pair, row["passive"]))
        if (witness := row["witness"]) and not witness["answers"]:
            text = f"the witness {witness['node']} of {name} does not answer"
            yield StatusProblem(text, f"cluster logs -n {witness['node']} -s cluster-sites")


def max_lag(topology: Topology, pair: Pair, site: str) -> float:
    """Return how many seconds a site may be behind the other one."""
    return (share_site(topology, pair) if pair.is_share else topology.databases[site]).max_lag / SECOND


def problems_of_writes(name: str, row: Row, *, fenced: bool) -> Iterator[StatusProblem]:
    """Yield a problem unless the active site is the only site that takes writes.

    Two cases are left to the status of the database or share: a fence, and a site that is down although its nodes
    answer. Such a site needs no promotion, because it can be started again without data loss.
    """
    active, passive = row["active"], row["passive"]
    if passive in row["writable"] and not row["moving"]:
        text = f"{passive} takes writes, although {active} is the active site of {name}"
        yield StatusProblem(text, f"cluster site promote {active}")
    elif row["moving"]:
        text = f"the writes of {name} are stopped until {active} has the last ones of {passive}"
        yield StatusProblem(text, f"cluster site switch {active}")
    elif not row["writable"] and not fenced and not row["down"]:
        why = row["why"][active] or "it is still starting"
        able = active if row["complete"] else passive
        yield StatusProblem(
            f"the active site {active} takes no writes: {why}", f"cluster site promote {able} --dry-run"
        )


def problems_of_following(row: Row, max_lag: float) -> Iterator[StatusProblem]:
    """Yield a problem if the passive site does not follow, or is too far behind."""
    active, passive = row["active"], row["passive"]
    if row["moving"] or active not in row["writable"]:
        return
    if row["needs_copy"] or not row["receiver"]:
        why = row["why"][passive] or "replication is starting"
        hint = "cluster logs -s cluster-sites" if row["kind"] == "share" else f"cluster site rejoin {passive}"
        yield StatusProblem(f"{passive} does not follow {active}: {why}", hint)
    elif row["kind"] == "share" and row["delay_seconds"] is None:
        yield StatusProblem(f"{passive} is still copying the files of {active}", f"cluster site rejoin {passive}")
    elif row["delay_seconds"] is None or row["delay_seconds"] > max_lag:
        yield StatusProblem(f"{passive} is {behind(row)} {active}", "cluster status --watch")


def behind(row: Row) -> str:
    """Return how far the passive site is behind, as words such as "2 s and 14 transactions behind"."""
    figures = [] if row["delay_seconds"] is None else [short_duration(row["delay_seconds"])]
    if row["kind"] == "share":
        return f"{figures[0]} behind" if figures else "first copy"
    return " and ".join([*figures, count(row["backlog"] or 0, "transaction")]) + " behind"


def rows(part: Mapping[str, Row]) -> Iterator[tuple[str, str]]:
    """Yield a row for each pair."""
    for name, row in part.items():
        following = f"follows ({row['source']} to {row['receiver']}), {behind(row)}"
        active = "is taking over" if row["moving"] else "is active"
        passive = following if row["receiver"] else "does not follow"
        yield f"sites of {name}", f"{row['active']} {active}; {row['passive']} {passive}"
        for site in row["saved"]:
            yield "  saved files", f"cluster site writes {site}"


STATUS = Status("sites", questions, described_all, problems, rows)
