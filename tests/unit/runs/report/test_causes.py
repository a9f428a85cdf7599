"""Tests for grouping failed checks into "findings" (one per cause), and for the summary of a verification."""

import io
from pathlib import Path

from rich.console import Console

from cluster_cli.base.events import TestEnded
from cluster_cli.commands.show.verify import checks_table
from cluster_cli.runs.outcome import check_error
from cluster_cli.runs.report.causes import ROOT_CAUSE_TESTS, UNREACHABLE_TEXT, group_by_cause
from tests.paths import ROOT

CHECKS = ROOT / "tests" / "testinfra"
REFUSED = "nginx: [emerg] unexpected end of file in /etc/nginx/nginx.conf:12"


def failed_test(role: str, node: str, test: str, message: str = "no answer") -> TestEnded:
    return TestEnded(role, node, test, "failed", 0.1, message)


BROKEN = [
    failed_test(
        "web", "web1", "service runs and starts at boot", "found failed, enabled; expected active, enabled"
    ),
    failed_test("web", "web1", "configuration on disk is valid", REFUSED),
    failed_test("web", "web1", "every site answers", "[Errno 111] Connection refused"),
    failed_test("haproxy", "lb1", "every server is up", "shop: web1 is DOWN"),
    failed_test("haproxy", "lb2", "every server is up", "shop: web1 is DOWN"),
]


def test_one_broken_configuration_is_one_finding() -> None:
    """The invalid configuration explains the failed checks of its role and of the load balancers."""
    (finding,) = group_by_cause(BROKEN)
    assert (finding.nodes, finding.check.message, len(finding.consequences)) == (("web1",), REFUSED, 4)
    text = str(check_error(finding, Path("shop")))
    assert text.splitlines() == [
        "web1: check failed: configuration on disk is valid",
        "  where: role web",
        f"  why:   {REFUSED}",
        "         4 other checks fail with this one: web on web1, haproxy on lb1 and lb2",
        "  next:  cluster up shop; then check this role again: cluster verify shop --role web",
    ]


def test_an_unrelated_failure_is_a_separate_finding() -> None:
    """A failed check gets a separate finding if its message does not name a node that is already broken."""
    results = group_by_cause([*BROKEN, failed_test("ntp", "web10", "clock is synchronised", "web10 is off")])
    assert [finding.check.role for finding in results] == ["web", "ntp"]


def test_equal_failures_of_several_nodes_are_one_finding() -> None:
    """Nodes with the same failure share a finding."""
    (finding,) = group_by_cause([failed_test("ntp", name, "clock is synchronised") for name in ("lb1", "lb2")])
    assert finding.nodes == ("lb1", "lb2")


def test_checks_that_explain_others_exist() -> None:
    """Each entry of ROOT_CAUSE_TESTS still occurs in the source of a check."""
    names = " ".join(path.read_text().replace("_", " ") for path in CHECKS.glob("*/test_*.py"))
    assert [text for text in ROOT_CAUSE_TESTS if text not in names] == []


def test_a_full_stack_is_summarised_in_one_line_per_node() -> None:
    """The summary fits into 80 columns even with 25 roles, because it names only the roles with failed checks."""
    rows = [TestEnded(f"role{i}", node, "a", "passed", 0.1) for i in range(25) for node in ("", "db1", "db2")]
    console = Console(file=io.StringIO(), width=80, force_terminal=True, color_system=None)
    console.print(
        checks_table([*rows, failed_test("ntp", "db2", "a"), TestEnded("ntp", "db1", "b", "skipped", 0.1)])
    )
    assert console.file.getvalue().splitlines() == [  # type: ignore[attr-defined]
        "node       checks",
        "db1        25 passed, 1 skipped",
        "db2        1 of 26 failed: ntp",
        "(cluster)  25 passed",
    ]


def test_an_unreachable_node_is_one_finding() -> None:
    """The other failed checks of the node are not listed."""
    unreachable = [
        failed_test(role, "web1", "it runs", f"web1 {UNREACHABLE_TEXT}: timed out")
        for role in ("base", "ntp", "web")
    ]
    (finding,) = group_by_cause([*unreachable, *BROKEN])
    assert (finding.check, len(finding.consequences)) == (unreachable[0], 7)
    assert UNREACHABLE_TEXT in CHECKS.joinpath("conftest.py").read_text()
