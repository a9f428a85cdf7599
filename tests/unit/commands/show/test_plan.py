"""The output of `cluster plan`."""

import io
from pathlib import Path

import pytest
from rich.console import Console

from cluster_cli.commands.show.plan import show_plan, summary
from cluster_cli.operations.plan import CREATE, REMOVE, Change
from cluster_cli.runs.ansible_events import format_diff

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


def file_diff(path: str, before: str, after: str) -> str:
    return format_diff({"diff": {"before_header": path, "after_header": path, "before": before, "after": after}})


def test_a_diff_that_several_nodes_share_is_shown_once(capsys: pytest.CaptureFixture[str]) -> None:
    show_plan(CHANGES, "shop", diff=False)
    out, err = capsys.readouterr()
    assert out.count("+new") == 2
    assert "db1, db2, db3, lb1, lb2\n  base: Make the names of all nodes known\n      --- /etc/hosts" in out
    assert "load_balancer: Run haproxy (reload haproxy)" in out
    assert err == "next: cluster up shop\n"


@pytest.mark.parametrize("options", [{"diff": False}, {"diff": True}, {"diff": False, "detail": "verbose"}])
def test_programs_many_new_files_and_long_diffs_need_a_flag(capsys: pytest.CaptureFixture[str], options) -> None:
    diffs = [
        file_diff("/usr/local/lib/cluster/watch/__main__.py", "import old", "import program"),
        file_diff("/etc/new.conf", "", "fresh\n" * 200),
        file_diff("/etc/long.conf", "old", "long\n" * 200 + "end"),
        file_diff("/etc/login.defs", "UMASK 022", "UMASK 027"),
    ]
    show_plan([Change("lb1", "base", "Write files", "\n".join(["install chrony", *diffs]))], "shop", **options)
    out, err = capsys.readouterr()
    everything = options != {"diff": False}
    assert all(text in out for text in ("install chrony", "+long", "-UMASK 022", "+UMASK 027"))
    assert [text in out for text in ("+import program", "+fresh", "+end")] == [everything] * 3
    assert ("105 more lines" in out) == ("cluster plan shop --diff" in err) == (not everything)


def test_a_few_new_files_are_shown(capsys: pytest.CaptureFixture[str]) -> None:
    show_plan(
        [Change("web1", "web", "Write", file_diff("/etc/nginx/shop.conf", "", "gzip on;"))], "shop", diff=False
    )
    assert "+gzip on;" in capsys.readouterr().out


@pytest.mark.parametrize("detail", [None, "quiet"])
@pytest.mark.parametrize("changes", [[], CHANGES])
def test_a_failed_plan_says_that_it_is_incomplete(capsys: pytest.CaptureFixture[str], changes, detail) -> None:
    show_plan(changes, "shop", diff=False, detail=detail, complete=False)
    out, err = capsys.readouterr()
    assert "the plan is incomplete" in out
    assert "nothing would change" not in out
    assert "cluster up" not in err


def test_an_empty_plan_is_one_line(capsys: pytest.CaptureFixture[str]) -> None:
    """An empty plan prints one line, and suggests no next command."""
    show_plan([], Path("shop"), diff=False)
    assert capsys.readouterr() == ("nothing would change\n", "")
