"""Switchovers and failovers that are killed with all their processes, and their repair by an operator."""

import random
from collections.abc import Callable
from contextlib import suppress

from cluster_node.drill.ledger import Ledger

from .command import Done, cluster, kill_in
from .data_tier import SEED, Database
from .database_faults import GOES_ON_SECONDS, Fault, comes_back

UNREACHABLE = 4
ENDED = "systemctl stop --no-block {0}; systemctl kill --signal=KILL {0}; systemctl stop {0}"
POINTS = 4
LASTS = {"switchover": 2.4, "failover": 4.2}  # seconds from the first change to a little after the usual end


def moment(database: Database, verb: str, point: int) -> float:
    """Return when to kill the command, in seconds after its first change.

    The command's duration is divided into POINTS intervals. `point` selects one, and the time in it is random.
    """
    chance = random.Random(f"{SEED} {database.mode.name} {verb} {point}").random()
    return LASTS[verb] * (point + chance) / POINTS


def words(database: Database, verb: str) -> tuple[str, ...]:
    """Return the command line of a verb."""
    sure = ("--yes",) if verb == "failover" else ()
    return (verb, database.mode.database, "-C", str(database.stack.folder), *sure)


def killed(database: Database, verb: str, after: float) -> str:
    """Start a command, kill its process group after `after` seconds, and return "at work" or "done"."""
    return "at work" if kill_in(verb, words(database, verb), after) else "done"


def again(database: Database, verb: str) -> Done:
    """Repeat the command. If it is refused, it must name the next step."""
    done = cluster(*words(database, verb), timeout=600)
    assert done.code == 0 or "next:" in done.err, done
    return done


def brought_up(database: Database, _verb: str = "") -> Done:
    """Run `cluster up --only database`, which may report an unreachable node."""
    done = cluster("up", database.stack.folder, "--only", "database", "--no-verify", timeout=600)
    assert done.code in (0, UNREACHABLE), done
    return done


Way = Callable[[Database, str], Done]
WAYS: dict[str, Way] = {"the verb again": again, "up": brought_up}


def writes_go_on(ledger: Ledger, seconds: float) -> bool:
    """Return whether writes are acknowledged."""
    with suppress(AssertionError, TimeoutError):
        ledger.wait_for(200, seconds)
        return True
    return False


def mended(database: Database, ledger: Ledger, verb: str, way: str) -> str:
    """Repair the database with `way`, or with the other of WAYS if that fails. Return what was done."""
    order = sorted(WAYS, key=lambda each: each != way)
    for each in order:
        code = WAYS[each](database, verb).code
        if writes_go_on(ledger, GOES_ON_SECONDS / 2 if each != order[-1] else GOES_ON_SECONDS):
            return f"mended by {each} ({code})"
    raise AssertionError(f"{verb} killed half-way: neither {' nor '.join(order)} made writes resume")


def killed_and_mended(database: Database, ledger: Ledger, verb: str, point: int, way: str) -> None:
    """Kill a command, repair the database, and print both."""
    after = moment(database, verb, point)
    state = killed(database, verb, after)
    print(f"{verb} killed {after:.2f} s after its first step ({state}), {mended(database, ledger, verb, way)}")


def switchover_killed(database: Database, point: int, way: str) -> Fault:
    """Kill a switchover."""

    def fault(ledger: Ledger) -> None:
        killed_and_mended(database, ledger, "switchover", point, way)
        brought_up(database)

    return fault


def failover_killed(database: Database, point: int, way: str) -> Fault:
    """Stop the primary's server, kill the failover, and let the node return."""

    def fault(ledger: Ledger) -> None:
        lost = database.writer()
        database.stack.on(lost, ENDED.format(database.mode.unit))
        killed_and_mended(database, ledger, "failover", point, way)
        database.stack.on(lost, f"systemctl start {database.mode.unit}")
        if database.writer() != lost:  # if the failover was killed early, `up` made `lost` the primary again
            comes_back(database, lost)
        brought_up(database)

    return fault
