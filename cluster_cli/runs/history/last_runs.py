"""Store the last runs on the monitoring nodes, for the status page and `cluster status`."""

import json
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any

from cluster_cli.base.run_results import RECENT_RUNS, result_label
from cluster_cli.nodes import contact, ssh
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.history import past_runs
from cluster_cli.services.monitoring.last_runs import RUNS_FILE as PLACE

TIMEOUT_SECONDS, CONNECT_SECONDS = 8, 3
# This program runs on a node. It merges the new runs with the stored runs, which can come from other control
# machines, and keeps the newest runs. The stored runs are there for the node's metrics program to read, so nothing
# is stored if the metrics program is not installed.
MERGE_PROGRAM = """
import json, os
place, reader, new, kept = json.loads({given!r})
if os.path.exists(reader):
    try:
        with open(place, encoding="utf-8") as file:
            old = json.load(file)
    except (OSError, ValueError):
        old = []
    known = {{row["run"]: row for row in [*old, *new]}}
    with open(place + ".new", "w", encoding="utf-8") as file:
        json.dump([known[name] for name in sorted(known)[-kept:]], file)
        os.fchmod(file.fileno(), 0o600)
        os.fsync(file.fileno())
    os.rename(place + ".new", place)
"""
METRICS_SETTINGS = "/etc/cluster/metrics.json"  # the metrics program's settings; `cluster down` removes this file
SUBJECT_ARGUMENTS = ("database", "drill", "target")  # the arguments that name the subject of a run
Row = dict[str, Any]


def store_on_nodes(workspace: Workspace) -> dict[str, str]:
    """Store the last runs on every monitoring node after a run. Return the error of each node that failed.

    Earlier runs are sent along with the newest run, because a node may have missed some of them. Nodes without a
    stored host key are skipped. The function never raises an error, so that it cannot make the run fail.
    """
    try:
        known_hosts = workspace.paths.known_hosts
        hosts = [
            host for host in workspace.inventory.group("prometheus") if contact.fingerprints(known_hosts, host)
        ]
        if not hosts:
            return {}
        script = build_merge_program(last_runs(workspace.paths.state))
        options = (f"ConnectTimeout={CONNECT_SECONDS}",)
        replies = ssh.on_all(
            hosts,
            lambda host: ssh.run(
                host, "exec python3 -I -", stdin=script, timeout=TIMEOUT_SECONDS, options=options
            ),
        )
    except Exception as error:  # no failure here may change the result of the run
        return {"": f"{type(error).__name__}: {error}"}
    return {node: last_error_line(reply) for node, reply in replies.items() if reply.rc}


def build_merge_program(rows: Iterable[Row], place: str = PLACE, reader: str = METRICS_SETTINGS) -> str:
    """Return the program that stores these runs on a node."""
    return MERGE_PROGRAM.format(given=json.dumps([place, reader, list(rows), RECENT_RUNS]))


def last_error_line(reply: ssh.CommandResult) -> str:
    """Return the last line of a command's error output, or else its exit code."""
    return reply.err.strip().split("\n")[-1] or f"exit code {reply.rc}"


def last_runs(state: Path) -> list[Row]:
    """Return the latest runs in a state directory. Of a run's arguments, keep only the one naming its subject."""
    started = past_runs.records_by_run(state, "started")
    # Leave out the runs that have no run directory (`kept` is false). A command without stages never has one.
    rows = [row for row in past_runs.list_runs(state, 2 * RECENT_RUNS) if row["kept"]]
    return [describe_run(row, started.get(row["run"], {}).get("args") or {}) for row in rows[:RECENT_RUNS]]


def describe_run(row: Mapping[str, Any], arguments: Mapping[str, Any]) -> Row:
    """Return a run's row from `cluster history`, plus its subject: a database, drill (failure test) or target."""
    return {
        **{key: row[key] for key in ("run", "verb", "started", "seconds", "code", "changed", "who")},
        "about": str(next(filter(None, map(arguments.get, SUBJECT_ARGUMENTS)), "")),
        "result": result_label(row["code"]),
    }
