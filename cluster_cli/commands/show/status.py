"""The output of `cluster status`: one screen, problems first."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from itertools import groupby, zip_longest
from operator import itemgetter
from typing import Any

from rich.console import Group, RenderableType
from rich.text import Text

from cluster_cli.commands.show import alerts
from cluster_cli.commands.show.backups import status_lines
from cluster_cli.commands.show.columns import Cell, Columns
from cluster_cli.operations.status.gather import gather
from cluster_cli.render.drawing import Health
from cluster_cli.render.workspace import Workspace
from cluster_cli.services import SERVICES
from cluster_cli.services.database.replication_node import span
from cluster_cli.services.database.restore_note import ENDED
from cluster_cli.services.logs import status as shipping

Document = Mapping[str, Any]
NODE_WORDS = {"ok": ("ok", "green"), "warn": ("problem", "yellow"), "bad": ("no answer", "bold red")}


def table(document: Document) -> Group:
    """Return the whole screen."""
    return Group(*summary(document), *tables(document))


def summary(document: Document) -> Iterator[RenderableType]:
    """Yield whether the cluster is healthy, and its problems."""
    verdict = Text("healthy", style="bold green") if document["healthy"] else Text("not healthy", style="bold red")
    yield Text.assemble((str(document["cluster"]), "bold"), " is ", verdict, f"  {document['at'][11:19]} UTC")
    yield from problem_rows(document)
    if names := document.get("removed_nodes"):
        text = f"nodes that are no longer in the topology: {', '.join(names)} (`cluster up` removes them)"
        yield Columns([("", Text(text, style="yellow"))])
    if names := [name for name, row in document["nodes"].items() if row.get("needs_reboot")]:
        how = "one at a time: `cluster ssh NODE -- sudo reboot`"
        text = f"to use the installed updates, reboot {', '.join(names)} ({how})"
        yield Columns([("", Text(text, style="yellow"))])


def problem_rows(document: Document) -> Iterator[Columns]:
    """Yield the problems, and the command to run next. Consecutive problems that share a command show it once."""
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
    yield Columns([*vip_rows(document), *backend_rows(document), *database_rows(document), *other_rows(document)])
    yield from status_lines(document["backups"])
    yield from map(Text, shipping.lines(document["logs"]))
    yield from alerts.status_lines(document["alerts"])
    yield from drill_lines(document.get("drills", ()))


def drill_lines(drills: Sequence[Mapping[str, str]]) -> Iterator[Text]:
    """Yield the last drills with their verdicts."""
    for number, row in enumerate(drills):
        style = "green" if row["verdict"] == "passed" else "red"
        date = row["began"][:16].replace("T", " ")
        title = "last drills: " if number == 0 else " " * len("last drills: ")
        yield (
            Text(f"{title}{row['drill']} ").append(row["verdict"], style=style).append(f" {date} UTC", style="dim")
        )


def node_rows(document: Document) -> Iterator[tuple[Cell, ...]]:
    """Yield a row for each node. Its problems are not repeated here: the summary lists them."""
    yield tuple(Text(name, style="bold") for name in ("node", "address", "state", "services", "disk", "clock"))
    for name, row in document["nodes"].items():
        word, style = NODE_WORDS[colour(name, row, document)]
        word += ", drained" if row.get("drained") else ""
        if not row["reachable"]:
            yield name, row["address"], Text(word, style=style)
            continue
        running = sum(state == "active" for state in row["units"].values())
        disk = row.get("disk_percent")
        yield (
            name,
            row["address"],
            Text(word, style=style),
            f"{running}/{len(row['units'])}",
            "" if disk is None else f"{disk} %",
            clock_offset(document["time"].get(name)),
        )


def clock_offset(row: Mapping[str, Any] | None) -> str:
    """Return the offset of a clock."""
    if not row or row["stratum"] is None:
        return ""
    return f"{row['offset_seconds'] * 1000:+.2f} ms" if row["synchronised"] else "not synchronised"


def vip_rows(document: Document) -> Iterator[tuple[Cell, ...]]:
    """Yield a row for each virtual IP, with its holder."""
    for address, row in document["virtual_ips"].items():
        holders, style = row["holders"], "green" if len(row["holders"]) == 1 else "bold red"
        note = f" (prefers {row['prefer']})" if row["prefer"] and holders and row["prefer"] not in holders else ""
        yield f"virtual IP {address}", Text((" and ".join(holders) or "no node") + note, style=style)


def backend_rows(document: Document) -> Iterator[tuple[Cell, ...]]:
    """Yield a row for each backend, with its servers."""
    for name, balancer in document["load_balancers"].items():
        for key, backend in balancer["backends"].items():
            yield f"backend {name}/{key}", servers(backend, unavailable_nodes(document))


def servers(backend: Mapping[str, Any], stopped: Collection[str]) -> Text:
    """Return the servers of a backend by state. If one server takes all connections, the others are in reserve.

    Args:
        stopped: The nodes that do not answer. Their servers are shown as down, never as in reserve.
    """
    up = [server for server, row in backend["servers"].items() if row["up"]]
    others = [server for server in backend["servers"] if server not in up]
    reserve = [server for server in others if backend["one_at_a_time"] and up and server not in stopped]
    down = [server for server in others if server not in reserve]
    parts = [Text(" ".join(up), style="green")] if up else []
    parts += [Text(f"in reserve: {' '.join(reserve)}")] if reserve else []
    parts += [Text(f"DOWN: {' '.join(down)}", style="bold red")] if down else []
    return Text(", ").join(parts)


def unavailable_nodes(document: Document) -> set[str]:
    """Return the nodes that do not answer, or whose database server does not."""
    databases = document["databases"].values()
    silent = {node for row in databases for node, state in row["nodes"].items() if state["state"] is None}
    return silent | {node for node, row in document["nodes"].items() if not row["reachable"]}


def database_rows(document: Document) -> Iterator[tuple[Cell, ...]]:
    """Yield the rows of each database: which failures it survives, its addresses, and its nodes."""
    for name, row in document["databases"].items():
        style = "green" if row["may_fail"] and not row["fenced"] else "bold red"
        yield f"database {name}", Text(row["guarantee"], style=style)
        addresses = ", ".join(f"{kind} at {address}" for kind, address in row["addresses"].items())
        yield "  over TLS", addresses or "clients connect directly to the nodes"
        yield "", ", ".join(database_node(row, node) for node in row["nodes"])
        if row["standby"]:
            yield "", "standby: " + ", ".join(standby_node(node, other) for node, other in row["standby"].items())
        if row["spares"]:
            spares = (
                other if document["nodes"][other]["reachable"] else f"{other} (DOWN)" for other in row["spares"]
            )
            yield "", f"spares: {', '.join(spares)}"
        if row["restore"] and row["restore"]["phase"] in ENDED:
            yield "", Text(f"it {row['restore']['told']}", style="yellow")


def other_rows(document: Document) -> Iterator[tuple[Cell, ...]]:
    """Yield the rows that the other services contribute through `Service.status`."""
    for part in (part for service in SERVICES for part in service.status):
        yield from part.rows(document.get(part.part, {}))


def database_node(row: Mapping[str, Any], name: str) -> str:
    """Return a node of a database with its state."""
    words = [name, row["nodes"][name]["state"] or "DOWN"]
    replica = row["replicas"].get(name) or {}
    lag, delay = replica.get("lag_seconds"), replica.get("delay_seconds")
    part = "(fenced)" if row["fenced"] else "(takes writes)"
    late = f"(delayed by {span(delay)})" if delay else f"({lag} s behind)" if lag else ""
    words += [part] if name == row["primary"] else [late] if late else []
    return " ".join(words)


def standby_node(name: str, row: Mapping[str, Any]) -> str:
    """Return a standby node with its state."""
    late = f" (delayed by {span(row['delay_seconds'])})" if row["delay_seconds"] else ""
    return f"{name} {row['state'] or 'DOWN'}{late}"


def health(workspace: Workspace) -> dict[str, Health]:
    """Return the colour of each node in a drawing."""
    document = gather(workspace.topology, workspace.inventory)
    return {name: colour(name, row, document) for name, row in document["nodes"].items()}


def colour(name: str, row: Mapping[str, Any], document: Document) -> Health:
    """Return "bad" for an unreachable node, "warn" if it has a problem or is down in a backend, else "ok"."""
    if not row["reachable"]:
        return "bad"
    named = any(problem.startswith(f"{name}:") for problem in document["problems"])
    return "warn" if named or name in refused_servers(document) else "ok"


def refused_servers(document: Document) -> set[str]:
    """Return the servers that are down in a backend, except those in reserve."""
    backends = (each for balancer in document["load_balancers"].values() for each in balancer["backends"].values())
    return {
        server
        for backend in backends
        if not (backend["one_at_a_time"] and any(row["up"] for row in backend["servers"].values()))
        for server, row in backend["servers"].items()
        if not row["up"]
    }
