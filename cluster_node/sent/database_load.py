"""Print a database server's limits, the size of its data, and its slowest statements as JSON.

The arguments are the client's command. It logs in as root, who gets a connection even while the exporter does
not. The values in statements are replaced before they leave the node.
"""

import json
import re
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Iterable, Sequence
from typing import Any

SAMPLES, PAUSE_SECONDS, SHOWN, ATTEMPTS = 100, 0.02, 5, 50
SYSTEM = "('mysql', 'sys', 'information_schema', 'performance_schema')"
REFUSED = "SHOW GLOBAL STATUS LIKE 'Connection_errors_max_connections';"
FACTS = f"""SELECT 'pool', @@innodb_buffer_pool_size; SELECT 'max_connections', @@max_connections;
SELECT 'data', COALESCE(SUM(data_length + index_length), 0) FROM information_schema.tables
    WHERE engine = 'InnoDB' AND table_schema NOT IN {SYSTEM};
SELECT 'digest', sum_timer_wait, avg_timer_wait / 1e12, HEX(digest_text)
    FROM performance_schema.events_statements_summary_by_digest
    WHERE schema_name NOT IN {SYSTEM} AND digest_text IS NOT NULL ORDER BY 2 DESC LIMIT 1000;"""
SAMPLE = f"""SELECT 'running', HEX(LEFT(info, 2000)) FROM information_schema.processlist
    WHERE id <> CONNECTION_ID() AND info IS NOT NULL AND db NOT IN {SYSTEM}; DO SLEEP({PAUSE_SECONDS});"""
# A string or a comment may be cut off at the end of the text.
COMMENT = r"/\*.*?(?:\*/|\Z)|(?:--\s|#)[^\n]*"
VALUE = r"""'(?:[^'\\]|\\.|'')*(?:'|\\?\Z)|"(?:[^"\\]|\\.|"")*(?:"|\\?\Z)|(?<![\w`])\d[\w.]*"""
TOKEN = re.compile(rf"(?P<name>`[^`]*`)|(?P<comment>{COMMENT})|{VALUE}", re.DOTALL)


def without_values(statement: str) -> str:
    """Return a statement on one line, with a question mark for each value or list of values."""
    text = TOKEN.sub(lambda match: match["name"] or (" " if match["comment"] else "?"), statement)
    text = " ".join("".join(character if character.isprintable() else " " for character in text).split())
    return re.sub(r"\(\?\)(?: ?, ?\(\?\))+", "(?)", re.sub(r"\?(?: ?, ?\?)+", "?", text))[:200]


def slowest(rows: Sequence[Sequence[str]]) -> list[dict[str, Any]]:
    """Return the statements that take the most time: by the server's statistics, or else by the samples."""
    costs: Counter[str] = Counter()
    means: dict[str, float] = {}
    kind = "digest" if any(row[0] == "digest" for row in rows) else "running"
    for row in (row for row in rows if row[0] == kind):
        text = without_values(bytes.fromhex(row[-1]).decode(errors="replace"))
        costs[text] += int(row[1]) if kind == "digest" else 1
        if kind == "digest":
            means.setdefault(text, float(row[2]))
    total = sum(costs.values()) or 1
    return [
        {"statement": text, "share": cost / total, "mean_seconds": means.get(text)}
        for text, cost in costs.most_common(SHOWN)
    ]


def summarise(lines: Iterable[str]) -> dict[str, Any]:
    """Return the summary of the client's output."""
    rows = [line.split("\t") for line in lines]
    first, last = (int(row[1]) for row in rows if row[0].startswith("Connection_errors"))
    return {
        **{row[0]: int(row[1]) for row in rows if row[0] in ("pool", "max_connections", "data")},
        "refused_per_second": (last - first) / (SAMPLES * PAUSE_SECONDS),
        "statements": slowest(rows),
    }


def ask(client: Sequence[str]) -> list[str]:
    """Return the client's output. Exits if it fails. Clients that are being refused hold root's connection."""
    script = FACTS + REFUSED + SAMPLE * SAMPLES + REFUSED
    for _ in range(ATTEMPTS):
        done = subprocess.run([*client, "-BN"], input=script, capture_output=True, text=True, check=False)
        if not done.returncode:
            return done.stdout.splitlines()
        if "Too many connections" not in done.stderr:
            break
        time.sleep(PAUSE_SECONDS)
    sys.exit(done.stderr.strip())


if __name__ == "__main__":
    print(json.dumps(summarise(ask(sys.argv[1:]))))
