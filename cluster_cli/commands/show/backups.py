"""Format the output of `cluster backups`, and the lines about backups in `cluster status`."""

from collections.abc import Iterator, Mapping, Sequence
from datetime import UTC, datetime
from typing import Any

from rich.console import Group
from rich.text import Text

from cluster_cli.base.counts import count, format_size
from cluster_cli.base.durations import short_duration
from cluster_cli.commands.show.columns import Cell, Columns, header_row
from cluster_cli.control.backup_nodes import Selection
from cluster_cli.services.backup.status import DATABASE_KINDS, FILE_KINDS, Backups

Document = Mapping[str, Any]
HEADER = ("id (time in UTC)", "node", "size", "stored", "duration", "tested")
LABELS = {"copies": "backup", "binlogs": "binary logs", "proof": "restore test", "files": "backup"}


def backups_document(
    cluster: str, replies: Mapping[str, Document], selection: Selection, backup_nodes: Mapping[str, Sequence[str]]
) -> dict[str, Any]:
    """Return the JSON document that `cluster backups -o json` prints (see docs/reference/backups.md).

    Args:
        replies: Each backup node's reply, by node name.
        backup_nodes: For each database, the nodes that make its backups.
    """
    return {
        "schema_version": 1,
        "cluster": cluster,
        "nodes": {
            node: {
                "why": entry.get("why", ""),
                "store": entry.get("store"),
                "unfinished": entry.get("unfinished", 0),
                "databases": {
                    name: database_backups(entry, name)
                    for name in selection.databases
                    if node in backup_nodes[name]
                },
                "files": {name: file_backups(entry, name) for name in selection.sets},
                "tests": {name: last_test(entry, name) for name in selection.sets},
                **({"own": own_file_backups(entry)} if selection.own_files else {}),
            }
            for node, entry in replies.items()
        },
    }


def database_backups(entry: Document, name: str) -> dict[str, Any]:
    """Return a node's backups of a database, and the result of the last restore test (under the key `proof`)."""
    test = last_test(entry, name)
    tested = set((test["good"] or {}).get("chain", ()))
    rows = [backup for backup in entry["backups"] if backup["database"] == name]
    return {
        "backups": [
            {**backup, "time": format_time(backup["at"]), "proven": backup["id"] in tested} for backup in rows
        ],
        "proof": test,
    }


def last_test(entry: Document, name: str) -> dict[str, Any]:
    """Return the last restore test that passed, and the error of the last one if that failed."""
    test = entry.get("databases", {}).get(name, {}).get("proof") or {}
    return {"good": test.get("good") or None, "failed": (test.get("bad") or {}).get("why")}


def file_backups(entry: Document, name: str) -> list[dict[str, Any]]:
    """Return a node's backups of a file set or a service, oldest first."""
    rows = [backup for backup in entry["backups"] if backup["kind"] == "files" and backup["files"] == name]
    fields = ("id", "kind", "node", "base", "bytes", "stored", "seconds", "digest", "proven")
    return [{**{field: backup[field] for field in fields}, "time": format_time(backup["at"])} for backup in rows]


def own_file_backups(entry: Document) -> list[dict[str, Any]]:
    """Return a node's backups of the topology and the secrets, oldest first."""
    rows = [backup for backup in entry["backups"] if backup["kind"] == "cluster"]
    fields = ("id", "kind", "bytes", "stored", "digest")
    return [{**{field: backup[field] for field in fields}, "time": format_time(backup["at"])} for backup in rows]


def format_time(timestamp: float) -> str:
    """Return a Unix time as date and time in UTC."""
    return datetime.fromtimestamp(timestamp, UTC).isoformat(timespec="seconds")


def backup_tables(document: Document) -> Group:
    """Return a table for each node and database. The binary log backups are summarised in one line."""
    tables = (part for node, entry in document["nodes"].items() for part in node_tables(node, entry))
    return Group(*tables, *(Text(line, style="yellow") for line in unsaved_lines(document.get("no_backup", ()))))


def unsaved_lines(rows: Sequence[Mapping[str, str]]) -> Iterator[str]:
    """Yield a line for each reason why stores have no backup."""
    for why in dict.fromkeys(row["why"] for row in rows):
        stores = ", ".join(f"{row['kind']} {row['name']}" for row in rows if row["why"] == why)
        yield f"no backup of {stores}: {why}"


def node_tables(node: str, entry: Document) -> Iterator[Columns | Text]:
    """Yield the tables of a node."""
    if entry["why"]:
        yield Text(f"{node}: {entry['why']}", style="bold red")
        return
    for name, backups in entry["databases"].items():
        yield Text.assemble((f"{name} on {node}", "bold"), f"  {entry['store']}")
        yield database_table(backups["backups"])
        yield from (Text(line) for line in binlog_line(backups["backups"]))
        yield restore_test_line(backups["proof"])
    for name, rows in entry["files"].items():
        yield Text.assemble((f"{name} on {node}", "bold"), f"  {entry['store']}")
        yield files_table(rows) if rows else Text("  no backup yet", style="yellow")
        yield restore_test_line(entry["tests"][name])
    if "own" in entry:
        yield own_files_line(node, entry["own"])


def files_table(backups: list[Document]) -> Columns:
    """Return a table with a row for each backup of files or of a service.

    If no backup passed a restore test, the column "tested" is omitted.
    """
    width = None if any(backup["proven"] for backup in backups) else -1
    return Columns([row[:width] for row in (header_row(*HEADER), *map(backup_row, backups))])


def backup_row(backup: Document) -> tuple[Cell, ...]:
    """Return the table row for a backup."""
    tested = Text("yes", style="green") if backup["proven"] else ""
    sizes = format_size(backup["bytes"]), format_size(backup["stored"])
    return backup["id"], backup["node"], *sizes, f"{backup['seconds']:.1f} s", tested


def own_files_line(node: str, rows: list[Document]) -> Text:
    """Return a line that summarises a node's backups of the topology and the secrets."""
    if not rows:
        return Text(f"{node} has no backup of the topology and secrets; create one: cluster up", style="yellow")
    return Text(f"topology and secrets on {node}: {len(rows)} versions, the latest is {rows[-1]['id']}")


def database_table(backups: list[Document]) -> Columns:
    """Return a table with a row for each backup.

    The table also has a row for each restore of the database. The user needs to see the restores, because binary
    logs from after a restore cannot be applied to a backup from before that restore.
    """
    rows = [header_row(*HEADER)]
    for backup in backups:
        if backup["kind"] == "restored":
            rows.append((Text(f"{backup['time'][:19]}  {backup['position']}", style="yellow"),))
        elif backup["kind"] != "binlogs":
            rows.append(backup_row(backup))
    return Columns(rows)


def binlog_line(backups: list[Document]) -> Iterator[str]:
    """Yield a line with the number, the total size and the last position of the binary log backups."""
    binlogs = [backup for backup in backups if backup["kind"] == "binlogs"]
    if binlogs:
        stored = format_size(sum(backup["stored"] for backup in binlogs))
        last = binlogs[-1]
        yield f"  binary logs: {len(binlogs)} backups, {stored}, up to {last['position']} ({last['time'][:19]})"


def restore_test_line(test: Document) -> Text:
    """Return a line with the result of the last restore test."""
    if test["failed"]:
        return Text(f"  the last restore test failed: {test['failed']}", style="bold red")
    if not test["good"]:
        return Text("  no restore test yet", style="yellow")
    passed = test["good"]
    text = f"  restore test passed {format_time(passed['at'])[:19]}: {tested_text(passed)}"
    return Text(f"{text}, took {passed['seconds']:.1f} s", style="green")


def tested_text(passed: Document) -> str:
    """Return what a restore test has compared."""
    if "rows" in passed:
        return f"{passed['rows']} rows in {passed['tables']} tables at {passed['position']}"
    if "restored" in passed:
        restored = f"read {count(passed['files'], 'file')}, restored {passed['restored']}"
        return f"{restored}, compared the {passed['compared']} that had not changed since"
    return f"compared {passed['compared']} of {passed['entries']} entries"


def stored_lines(runs: Sequence[Document]) -> Iterator[str]:
    """Yield a line for each backup that `cluster backup run` stored, and for the backups that it deleted."""
    for run in runs:
        node, result = run["node"], run["result"]
        if result.get("new") is False:
            yield f"{node}: the topology and secrets are unchanged since {result['id']}"
            continue
        for backup in result.get("copies") or [result]:
            sizes = f": {format_size(backup['bytes'])}" if "bytes" in backup else ""
            sizes += f", {format_size(backup['stored'])} added to the repository" if "stored" in backup else ""
            yield f"{node}: stored {backup['id']}{sizes}"
        if result.get("gone"):
            yield f"{node}: deleted {count(len(result['gone']), 'expired backup')} of {run['database']}"


def status_lines(rows: Backups) -> Iterator[Text]:
    """Yield the lines of `cluster status` that show how old the latest backups are."""
    for database, nodes in rows.items():
        for node, states in nodes.items():
            if states.get("unknown"):
                subject = "topology and secrets" if "own" in states else f"backups of {database}"
                yield Text(f"{subject} on {node}: unknown")
                continue
            if "own" in states:
                age = states["own"]["age_seconds"]
                summary = (
                    "no backup" if age is None else f"backed up at the last change, {short_duration(age)} ago"
                )
                yield Text(f"topology and secrets on {node}: {summary}")
                continue
            kinds = [kind for kind in (DATABASE_KINDS if "copies" in states else FILE_KINDS) if kind in states]
            ages = [(kind, states[kind]["age_seconds"], states[kind]["failed"]) for kind in kinds]
            parts = [
                f"{LABELS[kind]} {'never' if age is None else short_duration(age) + ' ago'}"
                for kind, age, _ in ages
            ]
            style = "bold red" if any(failed for *_, failed in ages) else ""
            yield Text.assemble(f"backups of {database} on {node}: ", (", ".join(parts), style))
