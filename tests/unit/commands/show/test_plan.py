"""The output of `cluster plan`."""

import io
from pathlib import Path

import pytest
from rich.console import Console

from cluster_cli.commands.show.plan import show_plan, summary
from cluster_cli.operations.plan import CREATE, REMOVE, Change

DIFF = "--- /etc/hosts\n+++ /etc/hosts\n@@ -1 +1 @@\n-old\n+new"
NODES = ("lb1", "lb2", "db1", "db2", "db3")
CHANGES = [
    Change("web4", "lab", "create the node", action=CREATE),
    Change("web9", "lab", "remove the node", action=REMOVE),
    *(Change(node, "base", "Make the names of all nodes known", DIFF) for node in NODES),
    *(Change(node, "load_balancer", "Write the configuration", DIFF) for node in ("lb1", "lb2")),
    *(Change(node, "load_balancer", "Run haproxy", action="reload haproxy") for node in ("lb1", "lb2")),
]


def test_the_summary_groups_changes_by_effect() -> None:
    """The plan for a new node fits on one screen of 80 columns. Services are listed before files."""
    console = Console(file=io.StringIO(), width=80, force_terminal=True, color_system=None)
    console.print(summary(CHANGES))
    assert console.file.getvalue().splitlines() == [  # type: ignore[attr-defined]
        "9 changes on 5 nodes, and 1 new node with all its services, and 1 node to remove",
        "  remove  web9                     node",
        "  create  web4                     node",
        "  reload  lb1, lb2                 haproxy",
        "  change  db1, db2, db3, lb1, lb2  base: Make the names of all nodes known",
        "  change  lb1, lb2                 load_balancer: Write the configuration",
        "",
    ]


def test_without_a_terminal_all_diffs_are_shown(capsys: pytest.CaptureFixture[str]) -> None:
    """If the output is not a terminal, all diffs are printed after the summary."""
    show_plan(CHANGES * 20, Path("shop"), diff=False)
    out, err = capsys.readouterr()
    assert out.count("+new") == 140
    assert err == "next: cluster up shop\n"


def test_an_empty_plan_is_one_line(capsys: pytest.CaptureFixture[str]) -> None:
    """An empty plan prints one line, and suggests no next command."""
    show_plan([], Path("shop"), diff=False)
    assert capsys.readouterr() == ("nothing would change\n", "")
