"""Search a repository's binary logs for statements."""

import os
import re
import shutil
import time
from collections.abc import Iterator
from dataclasses import asdict
from typing import Any

from cluster_node.backup.backup import BINLOGS, Backup
from cluster_node.backup.engines import get_engine
from cluster_node.backup.histories import backups_in_history, history_at, select_backups
from cluster_node.backup.repository import Repository
from cluster_node.backup.restore_steps import printed_lines, unpack_logs
from cluster_node.backup.settings import REQUESTS_DIR, Database, Settings, hold_lock
from cluster_node.backup.statements import Statement
from cluster_node.backup.temporary_folder import temporary_folder
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.mysql import positions

MAX_RESULTS, MAX_TEXT_LENGTH = 20, 300  # statements per result, and characters per statement
CONTROL_CHARACTER = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f]")  # a terminal would act on these


def find(_settings: Settings, database: Database, repository: Repository) -> dict[str, Any]:
    """Return the most recent statements that match a pattern, newest first.

    Only the current history is searched. A history is an unbroken series of backups (see histories.py).

    The request is read from the file DATABASE-find.json. It has the keys:
        pattern: The regular expression to search for.
        since: The earliest time to search, in seconds since 1970.

    Besides `statements` and `request`, the result has the keys:
        fetches: The number of backups of binary logs that were made after the time `since`.
        from: The time `since`, in UTC.
        mute: The number of transactions that could not be searched because the log has no SQL text for them.
    """
    name = database["name"]
    request = read_json(os.path.join(REQUESTS_DIR, f"{name}-find.json"))
    pattern = compile_pattern(request["pattern"])
    backups, _ = repository.snapshots()
    current = backups_in_history(backups, name, history_at(backups, name))
    logs = [entry for entry in select_backups(current, name, BINLOGS) if entry.at >= request["since"]]
    statements: dict[str, Statement] = {}
    without_text = 0
    with hold_lock(f"find-{name}", wait=False), temporary_folder(f"{name}-find") as folder:
        for backup in reversed(logs):
            matches = list(matching_statements(repository, backup, database, pattern, folder))
            without_text += matches.count(None)
            for entry in filter(None, reversed(matches)):
                # A transaction can be in two backups. Keep the entry from the earlier backup, which is read last,
                # because only that entry has the correct `before` position.
                statements.pop(entry.gtid, None)
                statements[entry.gtid] = entry
            if len(statements) >= MAX_RESULTS:
                break
    return {
        "statements": [
            {**asdict(entry), "text": printable(entry.text[:MAX_TEXT_LENGTH])}
            for entry in [*statements.values()][:MAX_RESULTS]
        ],
        "fetches": len(logs),
        "mute": without_text,
        "request": request,
        "from": time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(request["since"])),
    }


def printable(text: str) -> str:
    r"""Return a statement in which control characters and bytes that are not UTF-8 are escapes like `\x8c`."""
    decoded = text.encode(errors="surrogateescape").decode(errors="backslashreplace")
    return CONTROL_CHARACTER.sub(lambda match: f"\\x{ord(match[0]):02x}", decoded)


def compile_pattern(pattern: str) -> re.Pattern[str]:
    """Compile a regular expression. Raises RefusedError if it is invalid."""
    try:
        return re.compile(pattern, re.IGNORECASE | re.DOTALL)
    except re.error as error:
        raise RefusedError(f"the pattern is not a valid regular expression: {error}") from error


def matching_statements(
    repository: Repository, backup: Backup, database: Database, pattern: re.Pattern[str], folder: str
) -> Iterator[Statement | None]:
    """Yield the matching statements in one backup of binary logs. Yield None for a transaction with no text."""
    engine, domain = get_engine(database), database["domain"]
    for logs in unpack_logs(repository, [backup], folder):
        lines = printed_lines(engine.binlog_command, logs.paths, backup.id)
        for statement in engine.statements(lines, domain, positions.in_domain(logs.start, domain)):
            if not statement.text:
                yield None
            elif pattern.search(statement.text):
                yield statement
        shutil.rmtree(logs.folder, ignore_errors=True)
