"""One run of the runner: prepare the machine, run groups, show their progress, and keep the record."""

import math
import os
import signal
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import cache

from tests.paths import ROOT
from tests.runner.files import fingerprint, git
from tests.runner.group import Group, When
from tests.runner.process import Outcome, log_of, run_group
from tests.runner.record import differs_from, read_record, updated, write_record
from tests.runner.schedule import Schedule
from tests.runner.selection import expected_seconds, has_passed
from tests.runner.storage import volatile_storage
from tests.runner.table import write_table

LAST_LINES = 60  # of the log of a failed group
PROGRESS_SECONDS = 120


def say(name: str, text: str) -> None:
    """Print a line in one piece, so that the lines of parallel groups do not mix."""
    print(f"{name:28} {text}\n", end="", flush=True)


def use_own_programs() -> None:
    os.environ["PATH"] = f"{ROOT / '.venv/bin'}:{os.environ['PATH']}"


def engine_problem() -> str:
    """Return why no container can start on this machine, or "" if one can."""
    reports = []
    for engine in ("podman", "docker"):
        doctor = subprocess.run(
            ["cluster", "doctor", "--engine", engine], capture_output=True, text=True, check=False
        )
        if doctor.returncode == 0:
            return ""
        reports += [line for line in (doctor.stdout + doctor.stderr).splitlines() if "fail" in line.split()]
    return "\n".join(reports) or "`cluster doctor` failed"


def install_tools(groups: Sequence[Group]) -> None:
    """Install the programs that these groups need."""
    beyond_core = any(group.when not in (When.CHECK, When.CORE) for group in groups)
    subprocess.run(["scripts/setup", "forecast", *["browser", "load"] * beyond_core], cwd=ROOT, check=True)
    if any(group.is_drill for group in groups):
        subprocess.run(["scripts/setup-audit"], cwd=ROOT, check=True)


@contextmanager
def shortcuts() -> Iterator[Callable[[Group], Mapping[str, str]]]:
    """Yield a function that returns the variables that make a group's labs faster. Drills get none."""
    building = threading.Lock()
    with volatile_storage() as storage:
        variables = storage | {"GOGC": "400"}  # podman is faster with fewer garbage collections

        @cache
        def image() -> str:
            build = [sys.executable, "-m", "tests.node_image"]
            return subprocess.check_output(build, cwd=ROOT, env=os.environ | variables, text=True).strip()

        def for_group(group: Group) -> Mapping[str, str]:
            if group.when is When.CHECK or group.is_drill:
                return {}
            with building:
                return variables | {"CLUSTER_TEST_IMAGE": image()}

        yield for_group


class Session:
    """Runs groups, and writes each outcome to the record at once, so that an interruption loses none."""

    def __init__(self, groups: Sequence[Group], *, renew_record: bool) -> None:
        self.groups, self.renew_record = groups, renew_record
        self.commit = git("rev-parse", "--short=8", "HEAD").strip()
        self.fingerprints = {group: fingerprint(group) for group in groups}
        self.may_record = not differs_from(self.commit)
        self.running: set[Group] = set()

    def run(self, budget: float = math.inf, on_outcome: Callable[[Outcome], None] = lambda _: None) -> Schedule:
        """Run the groups, or as many as fit into the budget, in seconds."""
        record = read_record()

        def run(group: Group, deadline: float) -> Outcome:
            env = variables(group)
            say(group.name, f"started; its log is {log_of(group).relative_to(ROOT)}")
            self.running.add(group)
            outcome = run_group(group, env, schedule.stop, deadline)
            self.running.discard(group)
            return outcome

        def report(outcome: Outcome) -> None:
            self.show(outcome)
            self.record(outcome)
            on_outcome(outcome)

        def interrupt(*_: object) -> None:
            os.write(sys.stderr.fileno(), b"interrupted: removing the nodes\n")
            schedule.stop.set()

        labs = int(os.environ.get("JOBS", "2"))
        schedule = Schedule(run, lambda group: expected_seconds(group, record), report, budget, labs)
        install_tools(self.groups)
        for signum in (signal.SIGINT, signal.SIGTERM):
            signal.signal(signum, interrupt)
        threading.Thread(target=self.show_progress, args=(schedule.stop,), daemon=True).start()
        with shortcuts() as variables:
            schedule.run_all(self.groups)
        return schedule

    def show_progress(self, stop: threading.Event) -> None:
        """Print the last line of each running group from time to time."""
        while not stop.wait(PROGRESS_SECONDS):
            for group in list(self.running):
                text = log_of(group).read_text(errors="replace") if log_of(group).exists() else ""
                say(group.name, f"... {text.rstrip().rpartition(chr(10))[2][:120]}")

    def show(self, outcome: Outcome) -> None:
        if outcome.verdict == "failed":
            print(f"--- the end of {outcome.group.name}:", *outcome.failure.splitlines()[-LAST_LINES:], sep="\n")
            log_of(outcome.group).with_suffix(".failed.log").write_text(outcome.failure)  # outlives a second try
        say(outcome.group.name, f"{outcome.verdict.upper()} in {outcome.seconds} s")

    def record(self, outcome: Outcome) -> None:
        """Update the record and the table. Unless it is renewed, a pass that tells nothing new changes neither."""
        self.may_record = self.may_record and not differs_from(self.commit)
        group, record = outcome.group, read_record()
        if not self.may_record or group.when is When.NAMED:
            return
        entry, files = record.get(group.name), self.fingerprints[group]
        known = outcome.verdict == "passed" and has_passed(entry, files)
        if (self.renew_record or not known) and (new := updated(entry, outcome, self.commit, files)):
            write_record(record | {group.name: new})
            write_table()
