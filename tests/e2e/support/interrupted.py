"""Kill a switchover or failover with all its processes, and then repair the database as an operator would."""

import random
from collections.abc import Callable
from contextlib import suppress

from cluster_node.database.ledger import Ledger

from .command import Done, cluster, kill_during_stage
from .data_tier import SEED, Database
from .database_faults import RESUME_SECONDS, Fault, wait_for_recovery

UNREACHABLE = 4
KILL_UNIT = "systemctl stop --no-block {0}; systemctl kill --signal=KILL {0}; systemctl stop {0}"
POINTS = 4
DURATIONS = {"switchover": 2.4, "failover": 4.2}  # seconds from the first change to a little after the usual end


def kill_delay(database: Database, verb: str, point: int) -> float:
    """Return when to kill the command, in seconds after its first change.

    The command's duration is divided into POINTS intervals. The result is a random time in interval `point`.
    """
    fraction = random.Random(f"{SEED} {database.mode.name} {verb} {point}").random()
    return DURATIONS[verb] * (point + fraction) / POINTS


def command_args(database: Database, verb: str) -> tuple[str, ...]:
    """Return the arguments of `cluster switchover` or `cluster failover`."""
    confirmation = ("--yes",) if verb == "failover" else ()
    return (verb, database.mode.database, "-C", str(database.stack.folder), *confirmation)


def kill_command(database: Database, verb: str, after: float) -> str:
    """Start a command, kill its process group after `after` seconds, and return "at work" or "done"."""
    return "at work" if kill_during_stage(verb, command_args(database, verb), after) else "done"


def repeat_command(database: Database, verb: str) -> Done:
    """Repeat the command. If the command fails, its error must name the next step."""
    result = cluster(*command_args(database, verb), timeout=600)
    assert result.code == 0 or "next:" in result.err, result
    return result


def run_up(database: Database, _verb: str = "") -> Done:
    """Run `cluster up --only database`, which may report an unreachable node."""
    result = cluster("up", database.stack.folder, "--only", "database", "--no-verify", timeout=600)
    assert result.code in (0, UNREACHABLE), result
    return result


Repair = Callable[[Database, str], Done]
REPAIRS: dict[str, Repair] = {"the verb again": repeat_command, "up": run_up}


def writes_resume(ledger: Ledger, seconds: float) -> bool:
    """Return whether new writes are acknowledged within `seconds`."""
    with suppress(AssertionError, TimeoutError):
        ledger.wait_for(200, seconds)
        return True
    return False


def repair(database: Database, ledger: Ledger, verb: str, method: str) -> str:
    """Repair the database with `method`, and describe the repair that worked.

    If writes do not resume, try the other method in REPAIRS.
    """
    order = sorted(REPAIRS, key=lambda name: name != method)
    for name in order:
        code = REPAIRS[name](database, verb).code
        if writes_resume(ledger, RESUME_SECONDS / 2 if name != order[-1] else RESUME_SECONDS):
            return f"mended by {name} ({code})"
    raise AssertionError(f"{verb} killed half-way: neither {' nor '.join(order)} made writes resume")


def kill_and_repair(database: Database, ledger: Ledger, verb: str, point: int, method: str) -> None:
    """Kill a command, repair the database, and print the results of both steps."""
    after = kill_delay(database, verb, point)
    state = kill_command(database, verb, after)
    print(f"{verb} killed {after:.2f} s after its first step ({state}), {repair(database, ledger, verb, method)}")


def switchover_killed(database: Database, point: int, method: str) -> Fault:
    """Kill a switchover."""

    def fault(ledger: Ledger) -> None:
        kill_and_repair(database, ledger, "switchover", point, method)
        run_up(database)

    return fault


def failover_killed(database: Database, point: int, method: str) -> Fault:
    """Stop the primary's server, kill `cluster failover`, and then start the old primary's server again."""

    def fault(ledger: Ledger) -> None:
        lost = database.writer()
        database.stack.on(lost, KILL_UNIT.format(database.mode.unit))
        kill_and_repair(database, ledger, "failover", point, method)
        database.stack.on(lost, f"systemctl start {database.mode.unit}")
        if database.writer() != lost:  # if the failover was killed early, `up` made `lost` the primary again
            wait_for_recovery(database, lost)
        run_up(database)

    return fault
