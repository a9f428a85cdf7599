"""`cluster restore --before-query`: search the backed-up binary logs for the point just before a statement."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from typing import Any

from cluster_cli.base.caller import tell
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.host import Host
from cluster_cli.control.backup_nodes import fetch_binlogs, selected_databases
from cluster_cli.control.database.restore.requests import REQUESTS_DIR, run_request
from cluster_cli.operations.backups.restoring import (
    RestoreRequest,
    RestoreResult,
    only_database,
    parse_time,
    source_node,
)
from cluster_cli.render.workspace import Workspace

DEFAULT_PERIOD = timedelta(days=1)
Row = Mapping[str, Any]  # for its keys, see `Statement` in cluster_node/backup/statements.py


def find_statement(
    workspace: Workspace, request: RestoreRequest, pattern: str, since: str | None
) -> RestoreRequest | RestoreResult:
    """Find a statement in the binary logs, and return a request to restore to just before that statement.

    If several statements match in a dry run, a RestoreResult that lists them is returned instead. In all other
    cases, exactly one statement must match, or ClusterError is raised.

    Args:
        pattern: A regular expression for the statement.
        since: Only statements after this time are searched. The default is one day ago.
    """
    host, database = (
        source_node(workspace, request),
        only_database(selected_databases(workspace, request.database)),
    )
    if request.at or request.backup:
        raise ClusterError(
            "--before-query conflicts with --at and --backup", hint="omit --at and --backup", code=Exit.USAGE
        )
    reply = search_statements(
        host, database, pattern, parse_time(since) if since else datetime.now().astimezone() - DEFAULT_PERIOD
    )
    rows: Sequence[Row] = reply["statements"]
    for row in rows:
        tell(f"{row['at']} UTC  {row['gtid']}  --at {row['before'] or '(no earlier backup)'}")
        tell(*(f"    {line}" for line in row["text"].splitlines()))
    summary = f"searched {reply['fetches']} backups of binary logs since {reply['from']} UTC"
    if not rows:
        hint = "search from an earlier time: --since TIME"
        if without_text := reply["mute"]:
            summary += f"; the binary logs do not contain the SQL text of {without_text} transactions"
            hint += "; or give the point in time: --at"
        if fetch_error := reply.get("fetch_error"):
            raise ClusterError(
                f"the latest binary logs cannot be downloaded, and no earlier statement matches {pattern!r}",
                where=host.name,
                why=f"{fetch_error}; {summary}",
                hint=f"fix the cause, then run the same command again; or {hint}",
            )
        raise ClusterError(f"no statement matches {pattern!r}", why=summary, hint=hint)
    if len(rows) > 1 and request.dry:
        return RestoreResult(database, host.name, True, reply)
    if len(rows) > 1:
        hint = "use --at with a value from the list, or a more specific pattern"
        raise ClusterError(f"{len(rows)} statements match {pattern!r}", why=summary, hint=hint, code=Exit.USAGE)
    if not rows[0]["before"]:
        raise ClusterError(
            "there is no backup from before the statement", why=summary, hint="see: cluster backups"
        )
    return replace(request, at=str(rows[0]["before"]))


def search_statements(host: Host, database: str, pattern: str, since: datetime) -> dict[str, Any]:
    """Fetch the latest binary logs, and return the matching statements. Raises ClusterError on failure.

    If the latest logs cannot be fetched, the earlier logs are searched, and the key `fetch_error` has the reason.
    """
    if not (fetched := fetch_binlogs(host, database))["ok"]:  # not fatal: the database may be down
        tell(f"warning: the latest statements will not be searched: {fetched['why']}")
    query = {"pattern": pattern, "since": since.timestamp()}
    outcome = run_request(host, "find", database, query, lambda _node, _text: None)
    if not outcome["ok"]:
        hint = "fix the cause, then run the same command again; or use --at with a time"
        raise ClusterError(f"the search failed on {host.name}", where=REQUESTS_DIR, why=outcome["why"], hint=hint)
    return {**outcome["result"], **({} if fetched["ok"] else {"fetch_error": fetched["why"]})}
