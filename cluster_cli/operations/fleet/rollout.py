"""Roll a change out in waves. The first failure stops the rollout."""

import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, cast

from cluster_cli.base.caller import tell
from cluster_cli.base.durations import short_duration
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.locks import exclusively
from cluster_cli.base.paths import ClusterPaths
from cluster_cli.contract.document import Document
from cluster_cli.operations.fleet.fleet import Fleet, Member, open_member
from cluster_cli.operations.fleet.jobs import Answer, run_jobs
from cluster_cli.operations.fleet.overview import UNKNOWN, Row, document, health, statuses
from cluster_cli.operations.fleet.progress import Progress, finish
from cluster_cli.operations.rehearsal.record import has_passed
from cluster_cli.operations.status.changes import problems_by_text
from cluster_cli.topology.fields import SECOND

LOOK_SECONDS = 30  # the pause between two looks while a rollout waits
SETTLE_SECONDS, SETTLE_LOOKS = 5, 3  # a problem counts if this many looks in a row see one


def warnings_of(answer: Answer) -> dict[str, str]:
    """Return a cluster's problems and firing alerts, each by its text without numbers."""
    return problems_by_text(cast("Document", answer.document)) if health(answer)[0] != UNKNOWN else {}


@dataclass
class Rollout:
    """A rollout of `up` or `upgrade`.

    Attributes:
        command: The verb and its arguments, for every cluster.
        consents: For each option that gives a consent, the names of the clusters that get it.
        is_way_back: Whether the rollout returns to an earlier design, which needs no rehearsal.
        rows: The result of each cluster so far.
    """

    fleet: Fleet
    command: Sequence[str]
    consents: Mapping[str, Sequence[str]] = field(default_factory=dict)
    is_way_back: bool = False
    rows: dict[str, Row] = field(default_factory=dict)

    def run(self) -> dict[str, Any]:
        """Roll the change out, or continue to. Return the JSON document."""
        fleet = self.fleet
        fleet.refuse_invalid()
        fleet.refuse_unknown([name for names in self.consents.values() for name in names])
        self.refuse_unrehearsed()
        self.rows = {member.name: {"result": "not_started", "changed": None} for member in fleet.members}
        with exclusively(fleet.state / "lock", "another rollout of this fleet is running"):
            self.progress = Progress.load(fleet.state, self.command)
            passed = self.run_waves()
            if passed:
                finish(fleet.state)
        return document(fleet, self.rows) | {"code": int(Exit.OK if passed else Exit.FAILED)}

    def refuse_unrehearsed(self) -> None:
        """Raise ClusterError if the fleet requires a rehearsal of the canary's files, and there is none."""
        (canary,), is_required = self.fleet.waves[0], self.fleet.settings.rehearsal == "required"
        if not is_required or self.command[0] != "up" or self.is_way_back:
            return
        if not has_passed(ClusterPaths(canary.path, canary.name).state, canary.version):
            raise ClusterError(
                f"no rehearsal of the present files of {canary.name} has passed; nothing was changed",
                why=f"{self.fleet.path.name} has `rehearsal: required`",
                hint=f"cluster rehearse {canary.path.parent}; for a new cluster, also give that as --before",
                code=Exit.USAGE,
            )

    def run_waves(self) -> bool:
        """Return whether all waves passed."""
        waves, reached = self.fleet.waves, list[Member]()
        for number, wave in enumerate(waves, 1):
            due = [member for member in wave if self.is_due(member)]
            for member in wave:
                self.rows[member.name]["result"] = "not_started" if member in due else "passed_earlier"
            skipped = [member for member in reached if self.rows[member.name]["result"] == "passed_earlier"]
            reached += wave
            if not due:
                continue
            tell(f"wave {number} of {len(waves)}: {', '.join(member.name for member in due)}")
            wait = self.fleet.settings.wait / SECOND if number < len(waves) else 0
            if not (self.stay_well(skipped, 0) and self.change(due) and self.stay_well(reached, wait)):
                return False
            for member in due:
                self.rows[member.name]["result"] = "passed"
                # A run can write the addresses of new machines into the topology.
                self.progress.passed[member.name] = open_member(self.fleet.path, str(member.path)).version
            self.progress.save(self.fleet.state)
        return True

    def is_due(self, member: Member) -> bool:
        """Return whether a cluster needs a run: it has not passed with these files, or it has a new consent."""
        has_consent = any(member.name in names for names in self.consents.values())
        return has_consent or self.progress.passed.get(member.name) != member.version

    def change(self, wave: Sequence[Member]) -> bool:
        """Run the command on the clusters of a wave. Return whether it succeeded, and each passed its tests."""
        for member in wave:
            if open_member(self.fleet.path, str(member.path)).version != member.version:
                self.fail(member, "its files changed during the rollout, so the canary has not tried them")
                return False
        unseen = [member for member in wave if member.name not in self.progress.warnings]
        self.progress.warnings |= {
            name: list(warnings_of(it)) for name, it in statuses(self.fleet, unseen).items()
        }
        for member in wave:
            self.progress.passed.pop(member.name, None)
        self.progress.save(self.fleet.state)
        commands = [self.command] if self.command[0] == "up" else [self.command, ["verify"]]
        return all(self.run_command(wave, command) for command in commands)

    def run_command(self, wave: Sequence[Member], command: Sequence[str]) -> bool:
        """Run a command on all clusters of a wave. Each finishes it, even if another fails."""

        def arguments(member: Member) -> list[str]:
            given = [option for option, names in self.consents.items() if member.name in names]
            return [command[0], "--plain", *given, *command[1:]]

        codes = []
        for member, answer in run_jobs(wave, arguments, self.fleet.state, at_once=len(wave), is_change=True):
            row = self.rows[member.name]
            row |= {"result": "applied", "log": str(answer.log)}
            if command is self.command:
                row["changed"] = answer.document.get("changed", len(answer.document.get("nodes", ())))
            if answer.code:
                self.fail(member, answer.reason)
            codes.append(answer.code)
        return not any(codes)

    def troubles(self, members: Sequence[Member]) -> Iterator[tuple[Member, str]]:
        """Yield each cluster that is not healthy, or that has an alert which it did not have before."""
        answers = statuses(self.fleet, members)
        for member in members:
            state, problems = health(answer := answers[member.name])
            known = self.progress.warnings.get(member.name, ())
            new = [text for key, text in warnings_of(answer).items() if key not in known]
            if state != "healthy" or new:
                yield member, (*problems, *new, state)[0]

    def stay_well(self, members: Sequence[Member], seconds: float) -> bool:
        """Watch some clusters for `seconds`. Return whether they had no lasting problem."""
        if seconds:
            tell(f"watching the health and the alerts for {short_duration(seconds)}")
        end, bad_looks = time.monotonic() + seconds, 0
        while members:
            troubles = list(self.troubles(members))
            bad_looks = bad_looks + 1 if troubles else 0
            if bad_looks == SETTLE_LOOKS:
                for member, reason in troubles:
                    self.fail(member, reason)
                    self.progress.passed.pop(member.name, None)
                self.progress.save(self.fleet.state)
                return False
            if not troubles and time.monotonic() >= end:
                break
            time.sleep(SETTLE_SECONDS if troubles else max(0, min(LOOK_SECONDS, end - time.monotonic())))
        return True

    def fail(self, member: Member, reason: str) -> None:
        """Record the failure of a cluster."""
        self.rows[member.name] |= {"result": "failed", "error": reason}
