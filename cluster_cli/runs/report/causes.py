"""Group failed checks by cause.

If a service does not run or its configuration is invalid, most checks of its role fail. Checks on other nodes that
depend on the broken node fail, too: for example, a load balancer reports its server as down. Such consequences are
listed with the check that shows the cause.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from cluster_cli.base.counts import count
from cluster_cli.base.events import TestEnded

GENERAL = ("firewall", "node_exporter")  # roles that check all services of their node
# Tests in tests/testinfra that explain other failures of their role, the most fundamental first.
DEEPEST = (
    "configuration is valid",
    "configuration on disk is valid",
    "runs with a valid configuration",
    "starts at boot",
    "start at boot",
)
SILENT = "did not answer the checks"  # text from tests/testinfra/conftest.py


@dataclass(frozen=True)
class Finding:
    """A failed check that is the cause of a problem.

    Attributes:
        nodes: The nodes on which the check failed with the same message.
        follows: The other checks that failed for the same reason.
    """

    nodes: tuple[str, ...]
    check: TestEnded
    follows: tuple[TestEnded, ...] = ()


def following(finding: Finding) -> str:
    """Return how many checks fail for the same reason, and where; empty for none."""
    places: dict[str, dict[str, None]] = {}
    for row in finding.follows:
        places.setdefault(row.role, {})[row.node or "the whole cluster"] = None
    where = ", ".join(f"{role} on {' and '.join(nodes)}" for role, nodes in places.items())
    number = len(finding.follows)
    return f"{count(number, 'other check')} fail{'s' * (number == 1)} with this one: {where}" if number else ""


def findings(results: Sequence[TestEnded]) -> list[Finding]:
    """Return the failed checks by cause, those with the most consequences first."""
    failed = [row for row in results if row.outcome == "failed"]
    unreachable = {row.node: row for row in reversed(failed) if SILENT in row.message}
    causes = {(node, SILENT): row for node, row in unreachable.items()}
    causes |= {
        (row.node, row.role): row for row in sorted(failed, key=depth, reverse=True) if depth(row) < len(DEEPEST)
    }
    follows: dict[TestEnded, list[TestEnded]] = {}
    for row in failed:
        follows.setdefault(unreachable.get(row.node) or cause_of(row, causes), []).append(row)
    found = merged([(cause, [row for row in rows if row is not cause]) for cause, rows in follows.items()])
    return sorted(found, key=lambda each: -len(each.follows))


def depth(row: TestEnded) -> int:
    """Return the position of a check in DEEPEST: 0 for the most fundamental one."""
    return next((i for i, words in enumerate(DEEPEST) if words in row.test), len(DEEPEST))


def cause_of(row: TestEnded, causes: dict[tuple[str, str], TestEnded]) -> TestEnded:
    """Return the check that explains a failed one, or the check itself."""
    if found := causes.get((row.node, row.role)):
        return found
    for (node, _), cause in causes.items():
        if row.role in GENERAL if node == row.node else names(row.message, node):
            return cause
    return row


def names(text: str, node: str) -> bool:
    """Return whether a text contains the name of a node as a whole word."""
    return bool(node) and re.search(rf"(?<![\w-]){re.escape(node)}(?![\w-])", text) is not None


def merged(found: Sequence[tuple[TestEnded, list[TestEnded]]]) -> Iterator[Finding]:
    """Yield one finding for a check with the same message on several nodes."""
    alike: dict[tuple[str, str, str], list[tuple[TestEnded, list[TestEnded]]]] = {}
    for cause, rows in found:
        alike.setdefault((cause.role, cause.test, cause.message), []).append((cause, rows))
    for same in alike.values():
        nodes = tuple(dict.fromkeys(cause.node for cause, _ in same if cause.node))
        yield Finding(nodes, same[0][0], tuple(row for _, rows in same for row in rows))
