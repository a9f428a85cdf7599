"""Inject a fault on this node, and end it after the requested time.

This program runs as the unit cluster-drill, which has a time limit. systemd starts the program with the argument
`begin`. When that process has exited or was killed, systemd runs the program again with the argument `end`. A
fault therefore ends without help from the control machine. No fault survives a reboot.

`end` deletes this program and the request file, which describes the fault. If `end` fails, both are kept, so that
`end` can run again.
"""

import json
import os
import shutil
import sys
import time
from collections.abc import Callable, Mapping
from contextlib import ExitStack
from dataclasses import dataclass
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.drill import delay, disk, empty_disk, files, jobs, machine, packets, programs, units

DRILL_DIR = "/run/cluster-drill"
REQUEST_FILE = f"{DRILL_DIR}/request.json"
STARTED_FILE = f"{DRILL_DIR}/begun"  # holds the start time of the fault; the control machine waits for this file
REFUSED_PREFIX = "refused: "  # prefix of the error message if the fault is not possible on this node
Request = Mapping[str, Any]


@dataclass(frozen=True)
class Fault:
    """The functions that begin and end a fault. `end` also runs if `begin` failed half-way."""

    begin: Callable[[Request], object]
    end: Callable[[Request], object]


def begin_steps(request: Request) -> "list[object]":
    """Inject the faults in request["steps"], one after the other."""
    return [FAULTS[step["fault"]].begin({**request, **step}) for step in request["steps"]]


def end_steps(request: Request) -> None:
    """End the faults in request["steps"]. If ending one fault fails, the others are still ended."""
    with ExitStack() as stack:
        for step in reversed(request["steps"]):
            stack.callback(FAULTS[step["fault"]].end, {**request, **step})


def do_nothing(_request: Request) -> None:
    """Do nothing. This function stands in for a `begin` or `end` that has no work to do.

    Some faults need no cleanup, because systemd kills their processes, which also frees their open files.
    """


FAULTS: "dict[str, Fault]" = {
    "several": Fault(begin_steps, end_steps),
    "wait": Fault(lambda request: time.sleep(request["pause"]), do_nothing),
    "linger": Fault(do_nothing, lambda request: time.sleep(request["pause"])),  # delays the end of later steps
    "idle": Fault(jobs.refuse_if_running, do_nothing),
    "run": Fault(programs.run_to_completion, do_nothing),
    "keep": Fault(programs.start_hanging, do_nothing),
    "hang": Fault(programs.start_hanging, programs.restart_if_blocked),
    "freeze": Fault(units.signal_sender("STOP"), units.resume),
    "kill": Fault(units.signal_sender("KILL"), units.start),
    "interrupt": Fault(jobs.interrupt, units.start),
    "job": Fault(jobs.run_altered, jobs.run_normally),
    "stop": Fault(units.stop, units.start),
    "cut": Fault(packets.cut, packets.remove_tables),
    "blackhole": Fault(packets.add_blackholes, packets.remove_blackholes),
    "lose": Fault(packets.drop_randomly, packets.remove_tables),
    "delay": Fault(delay.begin, delay.end),
    "fill": Fault(disk.fill, do_nothing),
    "empty": Fault(empty_disk.begin, empty_disk.end),
    "corrupt": Fault(empty_disk.corrupt, empty_disk.end),
    "replace": Fault(files.replace, files.restore_originals),
    "power": Fault(machine.cut_power, machine.end_power_loss),
    "clock": Fault(machine.shift_clock, machine.correct_clock),
}


def begin(request: Request) -> None:
    """Inject the fault, and wait for its duration."""
    started = time.time()
    handle = FAULTS[request["fault"]].begin(request)  # for a full disk, this reference keeps the filler file open
    with open(STARTED_FILE + ".new", "w", encoding="utf-8") as file:
        file.write(str(started))
    os.rename(STARTED_FILE + ".new", STARTED_FILE)
    time.sleep(request["seconds"])
    del handle


def main() -> int:
    """Begin or end the fault that the request file describes."""
    with open(REQUEST_FILE, encoding="utf-8") as file:
        request = json.load(file)
    try:
        if sys.argv[1] == "begin":
            begin(request)
        else:
            FAULTS[request["fault"]].end(request)
            shutil.rmtree(DRILL_DIR)
    except (RefusedError, OSError) as error:
        refused = sys.argv[1] == "begin" and isinstance(error, RefusedError)
        print(f"{REFUSED_PREFIX if refused else ''}{error}", file=sys.stderr)
        return 1
    return 0
