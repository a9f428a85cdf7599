"""Run groups side by side within a time budget, and try a few failed groups again."""

import math
import threading
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace

from tests.runner.group import Group, When
from tests.runner.process import Outcome

MAX_REPEATED = 2  # if more groups fail, the cause is hardly a busy machine
OVERTIME_SECONDS = 35 * 60  # a group that still runs this long after the budget is spent has failed


@dataclass
class Schedule:
    """A run of several groups.

    Attributes:
        run: Runs a group. Its second argument is the time.monotonic() at which the group must end.
        expected: Returns the seconds that a group took when it last passed.
        report: Receives each outcome at once. It receives a second one for a group that is tried again.
        budget: The seconds within which groups must be expected to end. Checks and core groups run in any case.
        labs: How many groups with nodes run at the same time.
    """

    run: Callable[[Group, float], Outcome]
    expected: Callable[[Group], int]
    report: Callable[[Outcome], None]
    budget: float = math.inf
    labs: int = 2
    clock: Callable[[], float] = time.monotonic
    stop: threading.Event = field(default_factory=threading.Event)
    outcomes: dict[Group, Outcome] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self.began, self.reporting = self.clock(), threading.Lock()

    def run_all(self, groups: Sequence[Group]) -> None:
        """Run the groups that fit into the budget, in order. Checks run beside the labs, and heavy labs alone."""
        checks = [group for group in groups if group.when is When.CHECK]
        alone = [group for group in groups if group.is_heavy]
        with ThreadPoolExecutor(len(checks) + 1) as beside, ThreadPoolExecutor(self.labs) as labs:
            started = [
                (beside if group in checks else labs).submit(self.first_try, group)
                for group in groups
                if group not in alone
            ]
        for future in started:
            future.result()  # raises the exceptions of the threads
        for group in alone:
            self.first_try(group)
        failed = [outcome for group, outcome in self.outcomes.items() if outcome.failure and group not in checks]
        if len(groups) > 1 and len(failed) <= MAX_REPEATED:
            for outcome in failed:
                self.second_try(outcome)

    def first_try(self, group: Group) -> None:
        if not self.stop.is_set() and (group.when in (When.CHECK, When.CORE) or self.fits(group, self.budget)):
            self.conclude(self.run(group, self.began + self.budget + OVERTIME_SECONDS))

    def second_try(self, first: Outcome) -> None:
        """Run a failed group again, this time alone."""
        if not self.stop.is_set() and self.fits(first.group, self.budget + OVERTIME_SECONDS):
            second = self.run(first.group, self.began + self.budget + OVERTIME_SECONDS)
            if second.verdict == "passed":
                self.conclude(replace(second, verdict="flaky", failure=first.failure))
            elif second.verdict == "failed":
                self.conclude(second)

    def conclude(self, outcome: Outcome) -> None:
        with self.reporting:
            self.outcomes[outcome.group] = outcome
            self.report(outcome)

    def fits(self, group: Group, seconds: float) -> bool:
        """Return whether a group that starts now will probably end in time, on a machine of this speed."""
        with self.reporting:
            done = [outcome for outcome in self.outcomes.values() if outcome.group.when is not When.CHECK]
        expected = sum(self.expected(outcome.group) for outcome in done)
        slowness = max(1, sum(outcome.seconds for outcome in done) / expected) if expected else 1
        return self.clock() - self.began + self.expected(group) * slowness <= seconds
