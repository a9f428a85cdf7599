"""Run tests. Without arguments, run what `make test` runs: the checks, the core labs, and what has changed.

The environment variable JOBS is the number of labs at a time, 2 by default. The logs are in .test-logs/.
Exit codes: 0 if no group failed, 1 if one did, 2 if there is no such group, 130 after an interruption.
"""

import argparse
import json
import math
import os
import shutil
import signal
import sys
import time
from collections.abc import Mapping, Sequence

from tests.runner.catalogue import all_groups, named_groups
from tests.runner.files import fingerprint
from tests.runner.group import Group, When
from tests.runner.limits import known_limits
from tests.runner.process import LOGS, Outcome
from tests.runner.record import read_record
from tests.runner.selection import has_passed, in_order, is_due
from tests.runner.session import Session, engine_problem, say, use_own_programs
from tests.runner.summary import summary

BUDGET_MINUTES = 40  # with the overtime of a group that hangs, a run still ends within CI's 90 minutes
ROUND = LOGS / "round.json"  # the fingerprints of the groups that have passed in an unfinished run
RUNS = {"release": (False,), "long": (True,), "all": (False, True)}  # the values of `Group.is_long`
LeftOut = Mapping[str, Sequence[Group]]


def due_groups() -> tuple[list[Group], LeftOut]:
    """Return the groups that `make test` runs if there is time, and the others by the reason."""
    record = read_record()
    limits = [group for group in all_groups() if group.name in known_limits()]
    listed = [group for group in all_groups() if group.when is not When.NAMED and group not in limits]
    due = [group for group in listed if is_due(group, record.get(group.name), fingerprint(group))]
    others = [group for group in listed if group not in due]
    lacking = [group for group in due if not all(map(shutil.which, group.needs))]
    programs = sorted({name for group in lacking for name in group.needs})
    return [group for group in due if group not in lacking], {
        "known limits": limits,
        f"they need {', '.join(programs)}": lacking,
        "unchanged since they passed": [group for group in others if group.name in record],
        "only `make test-all` starts them": [group for group in others if group.name not in record],
    }


def read_round() -> dict[str, str]:
    return dict(json.loads(ROUND.read_text())) if ROUND.exists() else {}


def rest_of_round(name: str) -> tuple[list[Group], LeftOut]:
    """Return the groups that one of RUNS still has to run, and those that it has done."""
    passed = read_round()
    listed = [group for group in all_groups() if group.when is not When.NAMED and group.is_long in RUNS[name]]
    done = [group for group in listed if passed.get(group.name) == fingerprint(group)]
    reason = f"passed earlier in this run (delete {LOGS.name}/{ROUND.name} to start again)"
    return [group for group in listed if group not in done], {reason: done}


def note_in_round(session: Session, outcome: Outcome) -> None:
    if outcome.verdict in ("passed", "flaky") and outcome.group.when is not When.CHECK:
        ROUND.write_text(json.dumps(read_round() | {outcome.group.name: session.fingerprints[outcome.group]}))


def show_groups() -> None:
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # end quietly if the reader does
    record = read_record()
    for group in all_groups():
        if group.when is not When.NAMED:
            entry = record.get(group.name)
            changed = "" if has_passed(entry, fingerprint(group)) else "; changed or failed since"
            say(
                group.name,
                f"passed on {entry.commit} in {entry.seconds} s{changed}" if entry else "not passed yet",
            )


def run(groups: list[Group], left_out: LeftOut, *, budget: float, is_round: bool) -> int:
    """Run groups, print the summary, and return the exit code."""
    began, with_nodes = time.monotonic(), [group for group in groups if group.when is not When.CHECK]
    if problem := with_nodes and engine_problem():
        print(f"the tests with nodes need a container engine, and none works here:\n{problem}")
        groups, left_out = [g for g in groups if g not in with_nodes], {**left_out, "no engine": with_nodes}
    session = Session(in_order(groups, read_record()), renew_record=budget == math.inf)
    schedule = session.run(budget, lambda outcome: note_in_round(session, outcome) if is_round else None)
    outcomes, interrupted = list(schedule.outcomes.values()), schedule.stop.is_set()
    reason = "not started" if interrupted else "beyond the time budget (BUDGET=MINUTES)"
    left_out = {**left_out, reason: [group for group in groups if group not in schedule.outcomes]}
    print(f"\n=== summary, after {(time.monotonic() - began) / 60:.1f} minutes")
    if not session.may_record:
        print("the checkout has uncommitted changes, so the record of passes stays as it is")
    print(*summary(outcomes, left_out), sep="\n")
    failed = any(outcome.verdict == "failed" for outcome in outcomes)
    failed |= bool(problem) and (os.environ.get("CI") == "true" or budget == math.inf)
    if is_round and not (failed or interrupted):
        ROUND.unlink(missing_ok=True)
    return 130 if interrupted else int(failed)


def main() -> int:
    parser = argparse.ArgumentParser(prog="scripts/test", description=__doc__)
    parser.add_argument("groups", nargs="*", metavar="GROUP", help="a name, a kind such as `e2e`, or a pattern")
    parser.add_argument("--run", choices=RUNS, help="start or continue the release run, the long run, or both")
    parser.add_argument(
        "--budget", type=float, default=BUDGET_MINUTES, metavar="MINUTES", help="default: %(default)s"
    )
    parser.add_argument("--list", action="store_true", help="show when each group last passed")
    options = parser.parse_args()
    use_own_programs()
    if options.list:
        show_groups()
        return 0
    if options.groups:
        try:
            groups = named_groups(options.groups)
        except LookupError as error:
            parser.error(str(error))
        return run(groups, {}, budget=math.inf, is_round=False)
    if options.run:
        return run(*rest_of_round(options.run), budget=math.inf, is_round=True)
    return run(*due_groups(), budget=options.budget * 60, is_round=False)


if __name__ == "__main__":
    sys.exit(main())
