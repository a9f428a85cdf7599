"""Find and show the writes that `cluster site rejoin` has saved from a site."""

import json
import shlex
import subprocess
from collections.abc import Iterator, Mapping
from typing import Any

from cluster_cli.base.counts import count
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.databases.live import Live
from cluster_cli.databases.questions import outcomes
from cluster_cli.nodes import ssh

FOLDER = "/var/lib/cluster-sites/extra-writes"
LIST = f'for each in {FOLDER}/*.json; do test ! -e "$each" || echo "$(stat -c %Y "$each") $(cat "$each")"; done'
VERBS = {"insert": "inserted", "update": "updated", "delete": "deleted"}
Saved = Mapping[str, Any]  # the summary that cluster_node/sites/extra_writes.py writes


def saved_writes(live: Live) -> list[tuple[str, Saved]]:
    """Return each saved file with its node, the newest first. Raises ClusterError if there is none."""
    answers = outcomes(live, live.nodes, LIST)
    rows = [(node, *line.split(" ", 1)) for node, answer in answers.items() for line in answer.stdout.splitlines()]
    silent = [node for node, answer in answers.items() if answer.rc != 0]
    if rows:
        if silent:  # each file is on only one node
            live.tell("", f"warning: {', '.join(silent)} did not answer, and may have newer saved writes")
        return [(node, json.loads(text)) for node, _, text in sorted(rows, key=lambda row: -int(row[1]))]
    if silent:
        what = f"no saved writes of {live.name} were found"
        why = f"{', '.join(silent)} did not answer"
        raise ClusterError(what, why=why, hint="see: cluster status", code=Exit.UNREACHABLE)
    hint = f"`cluster site rejoin {live.name}` saves them if the site has writes that the other one lacks"
    raise ClusterError(f"no writes of {live.name} have been saved", hint=hint)


def summary(node: str, saved: Saved) -> Iterator[str]:
    """Yield lines that say where saved writes are, and what they change."""
    yield f"{count(saved['transactions'], 'transaction')} after {saved['after']} are in {saved['file']} on {node}"
    for table, rows in saved["rows"].items():
        yield f"  {table}: " + ", ".join(f"{count(number, 'row')} {VERBS[kind]}" for kind, number in rows.items())
    if saved["schema_changes"]:
        yield f"  {count(saved['schema_changes'], 'change')} of schemas or accounts"


def print_file(live: Live, node: str, saved: Saved) -> int:
    """Print a saved file to standard output, and return the exit code of SSH."""
    host = live.host(node)
    words = [*ssh.argv(host), ssh.as_root(host, f"cat {shlex.quote(saved['file'])}")]
    return subprocess.run(words, stdin=subprocess.DEVNULL, check=False).returncode
