"""Group failed checks by cause.

If a service is down or has an invalid configuration, most checks of the service's role fail. Checks on other nodes
also fail if they depend on the broken node: for example, a load balancer reports that node as down. Such
consequences are listed with the check that shows the cause.
"""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from cluster_cli.base.counts import count
from cluster_cli.base.events import TestEnded

NODE_WIDE_ROLES = ("firewall", "node_exporter")  # roles that check all services of their node
# If one of these tests in tests/testinfra fails, its failure is taken as the cause of the other failed checks of
# the same role. The most fundamental test comes first.
ROOT_CAUSE_TESTS = (
    "configuration is valid",
    "configuration on disk is valid",
    "runs with a valid configuration",
    "starts at boot",
    "start at boot",
)
UNREACHABLE_TEXT = "did not answer the checks"  # text from tests/testinfra/conftest.py


@dataclass(frozen=True)
class Finding:
    """A failed check that is the cause of a problem.

    Attributes:
        nodes: The nodes on which the check failed with the same message.
        consequences: The other checks that failed for the same reason.
    """

    nodes: tuple[str, ...]
    check: TestEnded
    consequences: tuple[TestEnded, ...] = ()


def describe_consequences(finding: Finding) -> str:
    """Return how many checks fail for the same reason, and where. Return "" if there are none."""
    nodes_by_role: dict[str, dict[str, None]] = {}
    for row in finding.consequences:
        nodes_by_role.setdefault(row.role, {})[row.node or "the whole cluster"] = None
    where = ", ".join(f"{role} on {' and '.join(nodes)}" for role, nodes in nodes_by_role.items())
    number = len(finding.consequences)
    return f"{count(number, 'other check')} fail{'s' * (number == 1)} with this one: {where}" if number else ""


def group_by_cause(results: Sequence[TestEnded]) -> list[Finding]:
    """Return the failed checks grouped by cause. The causes with the most consequences come first."""
    failed = [row for row in results if row.outcome == "failed"]
    unreachable = {row.node: row for row in reversed(failed) if UNREACHABLE_TEXT in row.message}
    causes = {(node, UNREACHABLE_TEXT): row for node, row in unreachable.items()}
    causes |= {
        (row.node, row.role): row
        for row in sorted(failed, key=cause_rank, reverse=True)
        if cause_rank(row) < len(ROOT_CAUSE_TESTS)
    }
    by_cause: dict[TestEnded, list[TestEnded]] = {}
    for row in failed:
        by_cause.setdefault(unreachable.get(row.node) or find_cause(row, causes), []).append(row)
    result = merge_across_nodes(
        [(cause, [row for row in rows if row is not cause]) for cause, rows in by_cause.items()]
    )
    return sorted(result, key=lambda finding: -len(finding.consequences))


def cause_rank(row: TestEnded) -> int:
    """Return the index of a check in ROOT_CAUSE_TESTS. The most fundamental check has index 0."""
    return next((i for i, phrase in enumerate(ROOT_CAUSE_TESTS) if phrase in row.test), len(ROOT_CAUSE_TESTS))


def find_cause(row: TestEnded, causes: dict[tuple[str, str], TestEnded]) -> TestEnded:
    """Return the check that explains a failed check. If there is none, return the failed check itself."""
    if direct_cause := causes.get((row.node, row.role)):
        return direct_cause
    for (node, _), cause in causes.items():
        if row.role in NODE_WIDE_ROLES if node == row.node else mentions_node(row.message, node):
            return cause
    return row


def mentions_node(text: str, node: str) -> bool:
    """Return whether a text contains the name of a node as a whole word."""
    return bool(node) and re.search(rf"(?<![\w-]){re.escape(node)}(?![\w-])", text) is not None


def merge_across_nodes(causes: Sequence[tuple[TestEnded, list[TestEnded]]]) -> Iterator[Finding]:
    """Yield the findings. A check that fails with the same message on several nodes becomes one finding."""
    groups: dict[tuple[str, str, str], list[tuple[TestEnded, list[TestEnded]]]] = {}
    for cause, rows in causes:
        groups.setdefault((cause.role, cause.test, cause.message), []).append((cause, rows))
    for group in groups.values():
        nodes = tuple(dict.fromkeys(cause.node for cause, _ in group if cause.node))
        yield Finding(nodes, group[0][0], tuple(row for _, rows in group for row in rows))
