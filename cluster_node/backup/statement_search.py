"""Search statements in the binary logs of a repository."""

import os
import re
import shutil
import subprocess
import time
from collections.abc import Iterator
from dataclasses import asdict
from typing import Any

from cluster_node.backup.backup import BINLOGS, Backup
from cluster_node.backup.engines import engine_of
from cluster_node.backup.histories import history_at, in_history, select
from cluster_node.backup.repository import Repository
from cluster_node.backup.restore_steps import unpack_logs, utc_environment
from cluster_node.backup.settings import REQUESTS, Database, Settings, held
from cluster_node.backup.statements import Statement
from cluster_node.backup.temporary_folder import temporary_folder
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.mysql import positions

MOST, LONGEST = 20, 300  # limits: the number of statements in a result, and the characters per statement


def find(_settings: Settings, database: Database, repository: Repository) -> dict[str, Any]:
    """Return the last matching statements of the current history, the latest first.

    The request is read from the file DATABASE-find.json. It has the keys:
        pattern: The regular expression to search for.
        since: The earliest time to search, in seconds since 1970.

    Besides `statements` and `request`, the result has the keys:
        fetches: The number of backups of binary logs that were made after the time `since`.
        from: The time `since`, in UTC.
        mute: The number of transactions that could not be searched because the log has no SQL text for them.
    """
    name = database["name"]
    request = read_json(os.path.join(REQUESTS, f"{name}-find.json"))
    pattern = compiled(request["pattern"])
    backups, _ = repository.snapshots()
    current = in_history(backups, name, history_at(backups, name))
    logs = [each for each in select(current, name, BINLOGS) if each.at >= request["since"]]
    statements: dict[str, Statement] = {}
    without_text = 0
    with held(f"find-{name}", wait=False), temporary_folder(f"{name}-find") as folder:
        for backup in reversed(logs):
            matches = list(matching(repository, backup, database, pattern, folder))
            without_text += matches.count(None)
            for each in filter(None, reversed(matches)):
                # If two backups have the transaction, keep the earlier one's entry: only its `before` is correct.
                statements.pop(each.gtid, None)
                statements[each.gtid] = each
            if len(statements) >= MOST:
                break
    return {
        "statements": [{**asdict(each), "text": each.text[:LONGEST]} for each in [*statements.values()][:MOST]],
        "fetches": len(logs),
        "mute": without_text,
        "request": request,
        "from": time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(request["since"])),
    }


def compiled(pattern: str) -> re.Pattern[str]:
    """Return a regular expression. Raises RefusedError if it is not valid."""
    try:
        return re.compile(pattern, re.IGNORECASE | re.DOTALL)
    except re.error as error:
        raise RefusedError(f"the pattern is not a regular expression: {error}") from error


def matching(
    repository: Repository, backup: Backup, database: Database, pattern: re.Pattern[str], folder: str
) -> Iterator[Statement | None]:
    """Yield the matching statements in one backup of binary logs. Yield None for a transaction with no text."""
    engine, domain = engine_of(database), database["domain"]
    for logs in unpack_logs(repository, [backup], folder):
        process = subprocess.Popen(
            [*engine.log_printer, *logs.paths], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
            env=utc_environment(), encoding="utf-8", errors="replace",
        )  # fmt: skip
        assert process.stdout
        for each in engine.statements(process.stdout, domain, positions.in_domain(logs.start, domain)):
            if not each.text:
                yield None
            elif pattern.search(each.text):
                yield each
        if process.wait() != 0:
            raise RefusedError(f"{backup.id} cannot be read")
        shutil.rmtree(logs.folder, ignore_errors=True)
