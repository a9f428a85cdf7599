"""Try an edit on a running example. Afterwards, the example has its old topology again."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager

from tests.e2e.support.command import Done, cluster

from .edits import Edit
from .lab import TIMEOUT, Lab

ACCEPT_ALL = ("--accept-loss", "all")


def try_edit(lab: Lab, edit: Edit, assert_data_is_kept: Callable[[], None]) -> None:
    """Fail unless an edit has its expected result, and leaves the data and the work as they were."""
    print(f"edit: {edit}", flush=True)
    with running_work(lab, edit), edited(lab, edit):
        if edit.keeps:
            lab.run("up", "--no-verify")
            assert_data_is_kept()
        elif edit.refuses:
            done = attempt(lab, "up", "--yes", *ACCEPT_ALL)
            assert done.code in (1, 2), done
            assert edit.refuses in done.err, done
            assert "nothing was changed" in done.err, done
        else:
            assert_it_asks(lab, edit.asks)
    if edit.undo:
        with edited(lab, edit):
            lab.run("up", "--no-verify", *ACCEPT_ALL)
    if edit.undo or edit.keeps:
        lab.run("up", "--no-verify", *ACCEPT_ALL)
        lab.settle()
        assert_data_is_kept()


def assert_it_asks(lab: Lab, name: str) -> None:
    """Fail unless `up` stops with a question about a field. Of each lab's first edit, also check the plan."""
    done = attempt(lab, "up", "--yes")
    assert done.code == 6, done
    assert f"--accept-loss {name}" in done.err, done

    def check_plan() -> None:
        plan = attempt(lab, "plan", "-o", "json")
        assert any(loss["name"].startswith(name) for loss in plan.json["losses"]), plan

    lab.once("plan of an edit", check_plan)


def attempt(lab: Lab, *args: str) -> Done:
    return cluster(*args, "-C", lab.stack.folder, timeout=TIMEOUT)


@contextmanager
def edited(lab: Lab, edit: Edit) -> Iterator[None]:
    path = lab.stack.folder / "topology.yml"
    old = path.read_text()
    path.write_text(edit.applied_to(old))
    try:
        yield
    finally:
        path.write_text(old)


@contextmanager
def running_work(lab: Lab, edit: Edit) -> Iterator[None]:
    """Run the edit's work during the block, and fail unless it is intact afterwards."""

    def run(step: str) -> None:
        if command := edit.work.get(step):
            lab.stack.on(edit.work["node"], command, 300)

    run("start")
    try:
        yield
        run("check")
    finally:
        run("end")
