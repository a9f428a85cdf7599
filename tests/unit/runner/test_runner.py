"""The runner chooses groups by their own files, keeps its budget, and records only what it saw."""

import math
import threading
import time
from dataclasses import replace

import pytest

from tests.runner import process
from tests.runner.__main__ import due_groups, rest_of_round
from tests.runner.catalogue import CORE, all_groups, named_groups
from tests.runner.files import checkout_files, declared_owners, files_of, own_files
from tests.runner.group import Group, When
from tests.runner.limits import known_limits
from tests.runner.process import Outcome, run_group
from tests.runner.record import Pass, read_record, updated, write_record
from tests.runner.runs import exceptions
from tests.runner.schedule import Schedule
from tests.runner.selection import in_order, is_due
from tests.runner.summary import summary
from tests.runner.table import PAGE, page

PASSED = Pass("0123abcd", "2027-01-01", "same", 60)


def group(name, when=When.CHANGED, script="true"):
    return Group(name, when, ("sh", "-c", script), tests=("test_x.py",))


@pytest.mark.parametrize(
    ("when", "entry", "due"),
    [
        (When.CORE, PASSED, True),
        (When.CHANGED, PASSED, False),
        (When.CHANGED, None, True),
        (When.CHANGED, replace(PASSED, files="other"), True),
        (When.CHANGED, replace(PASSED, failed_on="4567abcd"), True),
        (When.DRILL, None, False),
        (When.DRILL, replace(PASSED, files="other"), True),
        (When.NAMED, None, False),
    ],
)
def test_a_group_is_due_until_it_has_passed_with_its_files(when, entry, due):
    assert is_due(group("e2e/a", when), entry, "same") == due


def test_a_group_that_needs_another_program_is_due_only_after_a_first_pass():
    (needy,) = named_groups(["conformance/mysql84_group"])
    assert needy.needs == ("micromamba",)
    assert not is_due(needy, None, "same")
    assert is_due(needy, PASSED, "changed")


def test_a_change_of_one_system_selects_its_groups_and_no_others():
    owners = {g.name for g in all_groups() if "roles/etcd/tasks/main.yml" in own_files(g)}
    assert {"conformance/coordination", "molecule/stores"} <= owners
    assert not {"conformance/shares", "e2e/tls", "molecule/default"} & owners


def test_every_role_and_node_program_belongs_to_a_group_that_make_test_runs():
    owned = {file for g in all_groups() if g.when in (When.CORE, When.CHANGED) for file in own_files(g)}
    product = [file for file in checkout_files() if file.startswith(("roles/", "cluster_node/"))]
    product = [file for file in product if "/selinux/" not in file]  # only a drill has the time to build a policy
    # Only a drill has the time to boot nodes with their own kernel.
    product = [
        file
        for file in product
        if not {"drbd", "ipsec", "lvs", "lvs_server", "mounts", "san", "san_target"} & {*file.split("/")}
    ]
    assert not [file for file in product if file not in owned and not file.endswith((".md", "__init__.py"))]


def test_the_declared_owners_name_existing_groups_and_files():
    names = {g.name.replace("drill/", "e2e/") for g in all_groups()}
    assert names >= {*declared_owners(), *CORE}
    modules = {g.name.replace("drill/", "e2e/").partition("-")[0] for g in named_groups(["drill"])}
    assert modules <= {*declared_owners()}
    assert not [entry for entries in declared_owners().values() for entry in entries if not files_of(entry)]


def test_each_group_is_in_the_release_run_or_in_the_long_run():
    def names(run):
        due, done = rest_of_round(run)
        return {g.name for groups in (due, *done.values()) for g in groups}

    release, long = names("release"), names("long")
    assert (release | long, release & long) == (names("all"), set())
    assert {g.name for g in all_groups() if g.when in (When.CHECK, When.CORE, When.CHANGED)} <= release
    assert {"drill/lost_data_nodes", "drill/drbd", *exceptions()["heavy"]} <= release
    assert {"drill/tls", "drill/sites-mysql", *exceptions()["long"]} <= long


def test_an_unknown_group_gets_a_suggestion():
    with pytest.raises(LookupError, match="did you mean e2e/tls or drill/tls"):
        named_groups(["tls"])


def scheduled(groups, verdicts, *, budget=math.inf, seconds=100):
    """Run groups one at a time on a simulated clock. Each is expected to take 100 s, and takes `seconds`."""
    ran = []

    def run(group, _deadline):
        ran.append(group.name)
        verdict = verdicts.get(group.name, ["passed"])[ran.count(group.name) - 1]
        return Outcome(group, verdict, seconds, "assert 1 == 2" * (verdict == "failed"))

    schedule = Schedule(run, lambda _: 100, lambda _: None, budget, labs=1, clock=lambda: len(ran) * seconds)
    schedule.run_all(in_order(groups, {}))
    return "".join(ran), list(schedule.outcomes.values())


@pytest.mark.parametrize(("budget", "seconds", "ran"), [(400, 100, "cabd"), (400, 200, "ca"), (0, 100, "c")])
def test_a_slow_machine_runs_fewer_groups_but_always_the_core(budget, seconds, ran):
    groups = [group("d", When.DRILL), group("a"), group("b"), group("c", When.CORE)]
    assert scheduled(groups, {}, budget=budget, seconds=seconds)[0] == ran


def test_a_heavy_lab_runs_after_those_that_share_the_processors():
    assert scheduled([replace(group("a"), is_heavy=True), group("b"), group("c")], {})[0] == "bca"


def test_a_pass_at_the_second_try_is_reported_as_flaky_with_its_reason():
    ran, outcomes = scheduled([*map(group, "abc")], {"a": ["failed", "passed"], "b": ["failed", "failed"]})
    assert ran == "abcab"
    assert list(summary(outcomes, {"no time": [group("e2e/x"), group("e2e/y")]})) == [
        "left out, no time (2): e2e: x, y",
        "passed (1): c",
        "FLAKY, passed only at the second try (1): a",
        "FAILED (1): b",
        "a: assert 1 == 2",
        "b: assert 1 == 2",
    ]


def test_many_failures_are_not_tried_again():
    assert scheduled([*map(group, "abc")], {name: ["failed"] for name in "abc"})[0] == "abc"


@pytest.mark.parametrize(
    ("script", "stop", "seconds", "verdict"),
    [
        ("echo 3 passed", False, 60, "passed"),
        ("echo 3 skipped", False, 60, "skipped"),
        ("echo 3 passed; exit 1", False, 60, "failed"),
        ("exec sleep 600", False, 0, "failed"),
        ("exec sleep 600", True, 60, "interrupted"),
    ],
)
def test_only_a_process_that_ran_tests_to_its_end_has_passed(
    monkeypatch, tmp_path, script, stop, seconds, verdict
):
    monkeypatch.setattr(process, "LOGS", tmp_path)
    monkeypatch.setattr(process, "CLEANUP_SECONDS", 1)
    stopping = threading.Event()
    if stop:
        stopping.set()
    assert run_group(group("e2e/a", script=script), {}, stopping, time.monotonic() + seconds).verdict == verdict


def test_the_record_keeps_the_last_pass_beside_a_later_failure(tmp_path):
    def after(entry, verdict):
        return updated(entry, Outcome(group("a"), verdict, 7), "4567abcd", "new")

    failed = after(PASSED, "failed")
    assert failed == replace(PASSED, failed_on="4567abcd")
    assert [after(PASSED, "skipped"), after(PASSED, "interrupted"), after(None, "failed")] == [
        PASSED,
        PASSED,
        None,
    ]
    record = {"conformance/web": failed, "e2e/tls": after(failed, "flaky")}
    write_record(record, tmp_path / "passed.json")
    assert read_record(tmp_path / "passed.json") == record
    assert "2027-01-01, `0123abcd`; **failed** on `4567abcd` |" in page(record)
    assert "`4567abcd`, **flaky** |" in page(record)


def test_a_known_limit_is_in_the_table_and_make_test_leaves_it_out(monkeypatch):
    assert known_limits().keys() <= {g.name for g in all_groups() if g.when in (When.CHANGED, When.DRILL)}
    for module in ("table", "__main__"):
        monkeypatch.setattr(f"tests.runner.{module}.known_limits", lambda: {"e2e/tls": "It is slow."})
    monkeypatch.setattr("tests.runner.__main__.read_record", dict)
    due, left_out = due_groups()
    assert "e2e/tls" not in [g.name for g in due]
    assert [g.name for g in left_out["known limits"]] == ["e2e/tls"]
    assert "| `e2e/tls` | It is slow. |" in page({})


def test_the_table_shows_the_record():
    assert PAGE.read_text() == page(read_record()), "run `make docs`"
