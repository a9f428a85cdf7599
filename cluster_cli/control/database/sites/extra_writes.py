"""Find and show the writes that `cluster site rejoin` has saved to files.

That command saves the writes that the rejoining site has but the active site lacks.
"""

import json
import shlex
import subprocess
from collections.abc import Iterator, Mapping
from typing import Any

from cluster_cli.base.counts import count
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.live import collect_outcomes
from cluster_cli.nodes import ssh

FOLDER = "/var/lib/cluster-sites/extra-writes"
LIST_COMMAND = (
    f'for each in {FOLDER}/*.json; do test ! -e "$each" || echo "$(stat -c %Y "$each") $(cat "$each")"; done'
)
VERBS = {"insert": "inserted", "update": "updated", "delete": "deleted"}
SavedWrites = Mapping[str, Any]  # the summary that cluster_node/sites/extra_writes.py writes


def saved_writes(live: LiveDatabase) -> list[tuple[str, SavedWrites]]:
    """Return each saved file with its node, the newest first. Raises ClusterError if there is none."""
    results = collect_outcomes(live, live.nodes, LIST_COMMAND)
    rows = [(node, *line.split(" ", 1)) for node, result in results.items() for line in result.stdout.splitlines()]
    unreachable = [node for node, result in results.items() if result.rc != 0]
    if rows:
        if unreachable:  # each file is on only one node, so some files may be missing
            live.report("", f"warning: {', '.join(unreachable)} did not answer, and may have newer saved writes")
        return [(node, json.loads(text)) for node, _, text in sorted(rows, key=lambda row: -int(row[1]))]
    if unreachable:
        message = f"no saved writes of {live.name} were found"
        reason = f"{', '.join(unreachable)} did not answer"
        raise ClusterError(message, why=reason, hint="see: cluster status", code=Exit.UNREACHABLE)
    hint = f"`cluster site rejoin {live.name}` saves writes only if the other site lacks them"
    raise ClusterError(f"no writes of {live.name} have been saved", hint=hint)


def summary_lines(node: str, saved: SavedWrites) -> Iterator[str]:
    """Yield lines that say where saved writes are, and what they change."""
    yield f"{count(saved['transactions'], 'transaction')} after {saved['after']} are in {saved['file']} on {node}"
    for table, rows in saved["rows"].items():
        yield f"  {table}: " + ", ".join(f"{count(number, 'row')} {VERBS[kind]}" for kind, number in rows.items())
    if saved["schema_changes"]:
        yield f"  {count(saved['schema_changes'], 'change')} to schemas or accounts"


def print_file(live: LiveDatabase, node: str, saved: SavedWrites) -> int:
    """Print a saved file to standard output, and return the exit code of SSH."""
    host = live.host(node)
    argv = [*ssh.argv(host), ssh.as_root(host, f"cat {shlex.quote(saved['file'])}")]
    return subprocess.run(argv, stdin=subprocess.DEVNULL, check=False).returncode
