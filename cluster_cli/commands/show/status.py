"""Format the output of `cluster status` as one screen, with the problems first."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from itertools import groupby, zip_longest
from operator import itemgetter

from rich.console import Group, RenderableType
from rich.text import Text

from cluster_cli.commands.show import alerts
from cluster_cli.commands.show.backups import status_lines, unsaved_lines
from cluster_cli.commands.show.columns import Cell, Columns
from cluster_cli.contract.document import Document, NodeRow
from cluster_cli.contract.picture import Health
from cluster_cli.contract.unknown import UNKNOWN, state_text
from cluster_cli.operations.status.gather import applied_units, gather, pending_note
from cluster_cli.render.workspace import Workspace
from cluster_cli.services import SERVICES
from cluster_cli.services.backup.status import STATUS as BACKUPS
from cluster_cli.services.database.replication_node import format_delay
from cluster_cli.services.database.restore_note import FINISHED_PHASES
from cluster_cli.services.database.status import STATUS as DATABASES
from cluster_cli.services.database.status_rows import (
    DatabaseRow,
    StandbyRow,
)
from cluster_cli.services.load_balancer.status import STATUS as BALANCERS
from cluster_cli.services.load_balancer.status import BackendRow, is_reported
from cluster_cli.services.logs import status as shipping
from cluster_cli.services.monitoring.service import ALERTS
from cluster_cli.services.ntp import STATUS as CLOCKS
from cluster_cli.services.ntp import ClockRow

NODE_LABELS = {"ok": ("ok", "green"), "warn": ("problem", "yellow"), "bad": ("no answer", "bold red")}


def status_screen(document: Document) -> Group:
    """Return the whole screen."""
    return Group(*summary(document), *tables(document))


def summary(document: Document) -> Iterator[RenderableType]:
    """Yield a line that says whether the cluster is healthy, followed by the cluster's problems."""
    verdict = Text("healthy", style="bold green") if document["healthy"] else Text("not healthy", style="bold red")
    yield Text.assemble((str(document["cluster"]), "bold"), " is ", verdict, f"  {document['at'][11:19]} UTC")
    yield from problem_rows(document)
    if note := pending_note(document):
        yield Columns([("", Text(note, style="yellow"))])
    if names := document.get("removed_nodes"):
        text = f"nodes that are no longer in the topology: {', '.join(names)} (`cluster up` removes them)"
        yield Columns([("", Text(text, style="yellow"))])
    if names := [name for name, row in document["nodes"].items() if row.get("needs_reboot")]:
        advice = "one at a time: `cluster ssh NODE -- sudo reboot`"
        text = f"to use the installed updates, reboot {', '.join(names)} ({advice})"
        yield Columns([("", Text(text, style="yellow"))])


def problem_rows(document: Document) -> Iterator[Columns]:
    """Yield each problem and the command to run next. If consecutive problems share a command, print it once."""
    problems = zip_longest(document["problems"], document.get("next", ()), fillvalue="")
    for command, rows in groupby(problems, key=itemgetter(1)):
        texts = [text for text, _ in rows]
        yield Columns([("", Text(text, style="red")) for text in texts])
        if not all(command in text for text in texts):
            yield Columns([("", "", f"next: {command}")])


def tables(document: Document) -> Iterator[RenderableType]:
    """Yield the tables of nodes and services."""
    yield Text()
    yield Columns(list(node_rows(document)), right=(3, 4))
    yield Text()
    yield Columns(
        [*vip_rows(document), *backend_rows(document), *database_rows(document), *service_rows(document)]
    )
    yield from status_lines(BACKUPS.of(document))
    yield from (Text(line, style="yellow") for line in unsaved_lines(document.get("no_backup", ())))
    yield from map(Text, shipping.summary_lines(shipping.STATUS.of(document)))
    yield from alerts.status_lines(ALERTS.of(document))
    yield from drill_lines(document.get("drills", ()))


def drill_lines(drills: Sequence[Mapping[str, str]]) -> Iterator[Text]:
    """Yield the most recent drills (fault injection tests) with their verdicts."""
    for number, row in enumerate(drills):
        style = "green" if row["verdict"] == "passed" else "red"
        date = row["began"][:16].replace("T", " ")
        title = "last drills: " if number == 0 else " " * len("last drills: ")
        yield (
            Text(f"{title}{row['drill']} ").append(row["verdict"], style=style).append(f" {date} UTC", style="dim")
        )


def node_rows(document: Document) -> Iterator[tuple[Cell, ...]]:
    """Yield a row for each node. The row omits the node's problems, because the summary lists them.

    The column `clock` exists only if the cluster manages the time.
    """
    titles = ("node", "address", "state", "services", "disk", *(["clock"] if CLOCKS.of(document) else []))
    yield tuple(Text(title, style="bold") for title in titles)
    for name, row in document["nodes"].items():
        label, style = NODE_LABELS[node_health(name, row, document)]
        label += ", drained" if row.get("drained") else ""
        if not row["reachable"]:
            yield name, row["address"], Text(label, style=style)
            continue
        states = list(applied_units(row).values())
        disk = row.get("disk_percent")
        yield (
            name,
            row["address"],
            Text(label, style=style),
            UNKNOWN if UNKNOWN in states else f"{states.count('active')}/{len(states)}",
            "" if disk is None else f"{disk} %",
            *([clock_offset(CLOCKS.of(document).get(name))] if CLOCKS.of(document) else []),
        )


def clock_offset(row: ClockRow | None) -> str:
    """Return a node's clock offset as text."""
    if not row or row["offset_seconds"] is None:
        return UNKNOWN
    return f"{row['offset_seconds'] * 1000:+.2f} ms" if row["synchronised"] else "not synchronised"


def vip_rows(document: Document) -> Iterator[tuple[Cell, ...]]:
    """Yield a row for each virtual IP, with the node that holds it."""
    for address, row in document["virtual_ips"].items():
        holders, style = row["holders"], "green" if len(row["holders"]) == 1 else "bold red"
        note = f" (prefers {row['prefer']})" if row["prefer"] and holders and row["prefer"] not in holders else ""
        nobody = UNKNOWN if row.get("unknown") else "no node"
        yield f"virtual IP {address}", Text((" and ".join(holders) or nobody) + note, style=style)


def backend_rows(document: Document) -> Iterator[tuple[Cell, ...]]:
    """Yield a row for each backend, with its servers."""
    for name, balancer in BALANCERS.of(document).items():
        for key, backend in balancer["backends"].items():
            yield f"backend {name}/{key}", format_servers(backend, *unusable_reserves(document))


def format_servers(backend: BackendRow, unavailable: Collection[str], silent: Collection[str]) -> Text:
    """Return a backend's servers, grouped by state.

    If the backend sends all connections to one server, its other servers are shown as "in reserve".

    Args:
        unavailable: The nodes whose servers are shown as "DOWN" if they fail the check, never as "in reserve".
        silent: The nodes whose servers may be in reserve or down if they fail the check.
    """
    if not is_reported(backend):
        return Text(f"{UNKNOWN}: {' '.join(backend['servers'])}", style="yellow")
    up = [server for server, row in backend["servers"].items() if row["up"]]
    others = [server for server in backend["servers"] if server not in up]
    if not (backend["one_at_a_time"] and up):
        return join_groups(("", up, "green"), ("DOWN: ", others, "bold red"))
    used = [server for server in up if server in backend.get("chosen", ())] or up
    down = [server for server in others if server in unavailable]
    unknown = [server for server in others if server in silent]
    reserve = [server for server in backend["servers"] if server not in (*used, *down, *unknown)]
    return join_groups(
        ("one of: " if len(used) > 1 else "", used, "green"),
        ("in reserve: ", reserve, ""),
        (f"{UNKNOWN}: ", unknown, "yellow"),
        ("DOWN: ", down, "bold red"),
    )


def join_groups(*groups: tuple[str, Sequence[str], str]) -> Text:
    """Return the groups of servers that are not empty. Each is given as (label, servers, style)."""
    return Text(", ").join(
        Text(label + " ".join(servers), style=style) for label, servers, style in groups if servers
    )


def unusable_reserves(document: Document) -> tuple[set[str], set[str]]:
    """Return the nodes that are down if they fail a check for writes, and those of which that is unknown.

    Every working Galera node passes the check. Replicas never pass it, so they must be asked.
    """
    databases = DATABASES.of(document).values()
    galera = {node for row in databases if row["mode"] == "galera" for node in row["nodes"]}
    stopped = {node for row in databases for node, state in row["nodes"].items() if state["state"] is None}
    silent = {node for node, row in document["nodes"].items() if not row["reachable"]}
    silent |= {node for row in databases for node in row.get("unknown", ())}
    return (stopped - silent) | (silent & galera), silent - galera


def database_rows(document: Document) -> Iterator[tuple[Cell, ...]]:
    """Yield the rows of each database: which failures it survives, its addresses, and its nodes."""
    for name, row in DATABASES.of(document).items():
        style = "green" if row["may_fail"] and not row["fenced"] else "bold red"
        yield f"database {name}", Text(row["guarantee"], style=style)
        addresses = ", ".join(f"{kind} at {address}" for kind, address in row["addresses"].items())
        yield "  over TLS", addresses or "clients connect directly to the nodes"
        yield "", ", ".join(describe_database_node(row, node) for node in row["nodes"])
        if row["standby"]:
            standbys = (
                describe_standby_node(node, state, row.get("unknown", ()))
                for node, state in row["standby"].items()
            )
            yield "", "standby: " + ", ".join(standbys)
        if row["spares"]:
            spares = (
                other if document["nodes"][other]["reachable"] else f"{other} ({UNKNOWN})"
                for other in row["spares"]
            )
            yield "", f"spares: {', '.join(spares)}"
        if row["restore"] and row["restore"]["phase"] in FINISHED_PHASES:
            yield "", Text(f"it {row['restore']['told']}", style="yellow")


def service_rows(document: Document) -> Iterator[tuple[Cell, ...]]:
    """Yield the additional rows that services provide through `Service.status`."""
    for part in (part for service in SERVICES for part in service.status):
        yield from part.rows(part.of(document)) if part.part in document else ()


def describe_database_node(row: DatabaseRow, name: str) -> str:
    """Return a database node's name and state as text."""
    parts = [name, state_text(row["nodes"][name]["state"], name, row.get("unknown", ()))]
    replica = row["replicas"].get(name) or {}
    lag, delay = replica.get("lag_seconds"), replica.get("delay_seconds")
    primary_note = "(fenced)" if row["fenced"] else "(accepts writes)"
    lag_note = f"(delayed by {format_delay(delay)})" if delay else f"({lag} s behind)" if lag else ""
    parts += [primary_note] if name == row["primary"] else [lag_note] if lag_note else []
    return " ".join(parts)


def describe_standby_node(name: str, row: StandbyRow, unknown: Collection[str] = ()) -> str:
    """Return a standby node's name and state as text. `unknown` has the nodes that could not be asked."""
    delay_note = f" (delayed by {format_delay(row['delay_seconds'])})" if row["delay_seconds"] else ""
    return f"{name} {state_text(row['state'], name, unknown)}{delay_note}"


def gather_health(workspace: Workspace) -> dict[str, Health]:
    """Gather the status, and return each node's health. The health determines the node's colour in a drawing."""
    document = gather(workspace.topology, workspace.inventory)
    return {name: node_health(name, row, document) for name, row in document["nodes"].items()}


def node_health(name: str, row: NodeRow, document: Document) -> Health:
    """Return the health of a node: "ok", "warn" or "bad".

    It is "bad" if the node is unreachable, and "warn" if the node has a problem or a load balancer sees it down.
    """
    if not row["reachable"]:
        return "bad"
    has_problem = any(problem.startswith(f"{name}:") for problem in document["problems"])
    return "warn" if has_problem or name in down_servers(document) else "ok"


def down_servers(document: Document) -> set[str]:
    """Return the servers that a load balancer sees down.

    Reserve servers do not count: if a backend uses one server at a time and one is up, the others are in reserve.
    """
    backends = (entry for balancer in BALANCERS.of(document).values() for entry in balancer["backends"].values())
    return {
        server
        for backend in backends
        if is_reported(backend)
        if not (backend["one_at_a_time"] and any(row["up"] for row in backend["servers"].values()))
        for server, row in backend["servers"].items()
        if not row["up"]
    }
