"""`cluster restore`: restore a database to a point in time, as a separate instance on a backup node."""

import json
import re
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import Any, Literal

from cluster_cli.base.caller import tell
from cluster_cli.base.counts import count
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.host import Host
from cluster_cli.control.backup_nodes import (
    BACKUP_PROGRAM,
    backup_nodes,
    parse_reply,
    run_unit,
    selected_databases,
    ssh_run,
)
from cluster_cli.control.database.restore.scratch import NodeRequest, restore_to_scratch
from cluster_cli.nodes import ssh
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.run import record_run

PLAN_SECONDS = 120.0
GTID = re.compile(r"\d+-\d+-\d+(,\d+-\d+-\d+)*")
GTID_SET_PART = r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}(:[a-z_][a-z0-9_]*|:\d+(-\d+)?)+"
GTID_SET = re.compile(rf"{GTID_SET_PART}(,{GTID_SET_PART})*", re.IGNORECASE)  # MySQL's format
Action = Literal["scratch", "cluster", "discard", "undo", "delete_previous"]


@dataclass(frozen=True)
class RestoreRequest:
    """The parameters of a restore.

    Attributes:
        database: The name of the database or file set. It can be None if there is only one database.
        at: The point to restore to: a time or a GTID position.
        backup: The id of the backup to restore.
        node: The backup node to restore from.
        dry: Whether to show the plan without changing anything.
        target: The single database node to restore. It is only set with `--node`.
        yes: Whether the user has agreed to replace or delete data.
        action: Where to restore to, or what to do with an earlier restore.
        table: The single table to restore under a new name, as SCHEMA.TABLE.
        folder: The new directory on this machine to restore files to.
        pattern: A regular expression for a statement. The restore stops just before that statement.
        since: The time at which the search for `pattern` begins.
    """

    database: str | None
    at: str | None = None
    backup: str | None = None
    node: str | None = None
    dry: bool = False
    target: str | None = None
    yes: bool = False
    action: Action = "scratch"
    table: str | None = None
    folder: Path | None = None
    pattern: str | None = None
    since: str | None = None


@dataclass(frozen=True)
class RestoreResult:
    """The result of a restore. For a dry run, it holds the plan instead."""

    database: str
    node: str
    dry: bool
    result: Mapping[str, Any]

    def as_json(self) -> str:
        """Return the JSON document (docs/reference/backups.md)."""
        row = {"database": self.database, "node": self.node, "dry_run": self.dry, **self.result}
        return json.dumps({"schema_version": 1, "verb": "restore", **row}, indent=1)


def node_request(request: RestoreRequest) -> dict[str, str]:
    """Convert a request to the format that a backup node reads. Raises ClusterError (exit 2) for a bad time."""
    point = {"backup": request.backup or "", "gtid": "", "at": ""}
    if not request.at:
        return point
    text = "".join(request.at.split())
    if GTID.fullmatch(text) or GTID_SET.fullmatch(text):
        return {**point, "gtid": text}
    return {**point, "at": parse_time(request.at).strftime("%Y-%m-%d %H:%M:%S")}


def parse_time(text: str) -> datetime:
    """Parse a time, and return it in UTC. Raises ClusterError (exit 2) if the text is not a valid time."""
    try:
        return datetime.fromisoformat(text).astimezone(UTC)
    except ValueError as error:
        hint = (
            "use a local time such as 2026-11-27T14:03:27, a time with an offset (+00:00), or a GTID such as "
            "1-1-42 (for MySQL, a set as in @@gtid_executed)"
        )
        raise ClusterError(f'"{text}" is not a point in time', hint=hint, code=Exit.USAGE) from error


def restore(workspace: Workspace, request: RestoreRequest) -> RestoreResult:
    """Restore a database to a separate instance on a backup node, and start a server on the restored data.

    Raises ClusterError with exit code 2 if a name is invalid, and with exit code 1 if the backups do not allow a
    restore to the requested point in time.
    """
    host, database = (
        source_node(workspace, request),
        only_database(selected_databases(workspace, request.database)),
    )
    restore_point = node_request(request)
    plan = plan_on_node(host, database, restore_point)
    tell(*plan_lines(plan))
    if request.dry:
        return RestoreResult(database, host.name, True, plan)
    arguments = {"database": database, "at": request.at, "backup": request.backup, "node": host.name}
    with (
        record_run(workspace, "restore", ["restore"], arguments=arguments) as run,
        run.stage("restore", f"Restore {database} to {plan['to']} in a separate instance"),
    ):
        result = restore_to_scratch(run, host, database, restore_point)
    return RestoreResult(database, host.name, False, result)


def discard(workspace: Workspace, request: RestoreRequest) -> RestoreResult:
    """Stop the separate instance that `restore` started on a backup node, and delete the instance's data."""
    host, database = (
        source_node(workspace, request),
        only_database(selected_databases(workspace, request.database)),
    )
    arguments = {"database": database, "node": host.name, "discard": True}
    with record_run(workspace, "restore", ["discard"], arguments=arguments) as run:
        with run.stage("discard", f"Delete the separate instance of {database}"):
            ssh_run(host, f"systemctl stop cluster-backup-scratch@{database}")
            outcome = run_unit(host, "discard", database, lambda _node, _text: None)
        if not outcome["ok"]:
            message = f"the separate instance of {database} was not deleted completely"
            raise ClusterError(
                message, where=host.name, why=outcome["why"], hint="fix the cause, then run the same command again"
            )
    return RestoreResult(database, host.name, False, {})


def plan_on_node(
    host: Host, database: str, restore_point: NodeRequest, timeout: float = PLAN_SECONDS
) -> dict[str, Any]:
    """Ask the backup node for the plan of a restore, and return it."""
    reply = ssh.run(host, f"{BACKUP_PROGRAM} plan {database}", stdin=json.dumps(restore_point), timeout=timeout)
    plan = parse_reply(reply)
    if "why" in plan:
        code = reply.exit_code
        raise ClusterError(
            f"{database} cannot be restored",
            where=host.name,
            why=plan["why"],
            hint="list the backups: cluster backups",
            code=code,
        )
    return plan


def plan_lines(plan: Mapping[str, Any]) -> tuple[str, ...]:
    """Return text lines that tell the user which backups a restore uses."""
    backups, log_count = plan["copies"], len(plan["binlogs"])
    logs_text = f", then {count(log_count, 'backup')} of binary logs" if log_count else ""
    later = plan["later"]
    extra_lines = (
        (f"not applied: {later} later backups of binary logs; --at selects a later state",) if later else ()
    )
    return (
        f"backups: {', '.join(backups)} ({plan['bytes'] / 1e6:.0f} MB){logs_text}",
        f"up to: {plan['to']}",
        *extra_lines,
    )


def source_node(workspace: Workspace, request: RestoreRequest) -> Host:
    """Return the backup node that the user selected, or else the database's first backup node."""
    name = request.database or only_database(selected_databases(workspace, None))
    hosts = {host.name: host for host in backup_nodes(workspace, name)}
    if request.node and request.node not in hosts:
        hint = f"choose one of these nodes: {', '.join(hosts)}"
        raise ClusterError(f"{request.node} has no backups of {name}", hint=hint, code=Exit.USAGE)
    return hosts[request.node] if request.node else next(iter(hosts.values()))


def only_database(names: tuple[str, ...]) -> str:
    """Return the only selected database. Raises ClusterError (exit 2) if there are several."""
    if len(names) == 1:
        return names[0]
    raise ClusterError(
        "no database was named",
        why=f"there are several databases: {', '.join(names)}",
        hint="name one of them",
        code=Exit.USAGE,
    )
