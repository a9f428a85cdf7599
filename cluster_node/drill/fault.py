"""Inject a fault on this node, and end it after the requested time.

This program runs as the unit cluster-drill, which has a time limit. systemd calls `end` when `begin` has exited,
even if it was killed. A fault therefore ends without help from the control machine, and no fault survives a
reboot. `end` deletes this program and the request. If `end` fails, both are kept, so that it can run again.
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

FOLDER = "/run/cluster-drill"
REQUEST = f"{FOLDER}/request.json"
BEGUN = f"{FOLDER}/begun"  # holds the start time of the fault; the control machine waits for this file
REFUSED = "refused: "  # prefix of the error message if the fault is not possible on this node
Request = Mapping[str, Any]


@dataclass(frozen=True)
class Fault:
    """How a fault begins and ends. `end` also runs if `begin` failed half-way."""

    begin: Callable[[Request], object]
    end: Callable[[Request], object]


def begin_steps(request: Request) -> "list[object]":
    """Inject the faults in request["steps"], one after the other."""
    return [FAULTS[step["fault"]].begin({**request, **step}) for step in request["steps"]]


def end_steps(request: Request) -> None:
    """End the faults in request["steps"]. If one does not end, the others still do."""
    with ExitStack() as stack:
        for step in reversed(request["steps"]):
            stack.callback(FAULTS[step["fault"]].end, {**request, **step})


def nothing(_request: Request) -> None:
    """Do nothing. Some faults need no end, because systemd kills their processes, which frees their files."""


FAULTS: "dict[str, Fault]" = {
    "several": Fault(begin_steps, end_steps),
    "wait": Fault(lambda request: time.sleep(request["pause"]), nothing),
    "linger": Fault(nothing, lambda request: time.sleep(request["pause"])),  # delays the end of the next steps
    "idle": Fault(jobs.refuse_running, nothing),
    "run": Fault(programs.finish, nothing),
    "keep": Fault(programs.hang, nothing),
    "hang": Fault(programs.hang, programs.restart_if_blocked),
    "freeze": Fault(units.signal("STOP"), units.resume),
    "kill": Fault(units.signal("KILL"), units.start),
    "interrupt": Fault(jobs.interrupt, units.start),
    "job": Fault(jobs.run_changed, jobs.run_unchanged),
    "stop": Fault(units.stop, units.start),
    "cut": Fault(packets.cut, packets.remove_tables),
    "lose": Fault(packets.lose, packets.remove_tables),
    "delay": Fault(delay.begin, delay.end),
    "fill": Fault(disk.fill, nothing),
    "empty": Fault(empty_disk.begin, empty_disk.end),
    "corrupt": Fault(empty_disk.corrupt, empty_disk.end),
    "replace": Fault(files.replace, files.put_back),
    "power": Fault(machine.cut_power, machine.stay_on),
    "clock": Fault(machine.shift_clock, machine.correct_clock),
}


def begin(request: Request) -> None:
    """Inject the fault, and wait until its time is over."""
    began = time.time()
    kept = FAULTS[request["fault"]].begin(request)  # for a full disk, this reference keeps the filler file open
    with open(BEGUN + ".new", "w", encoding="utf-8") as file:
        file.write(str(began))
    os.rename(BEGUN + ".new", BEGUN)
    time.sleep(request["seconds"])
    del kept


def main() -> int:
    """Begin or end the fault in the request."""
    with open(REQUEST, encoding="utf-8") as file:
        request = json.load(file)
    try:
        if sys.argv[1] == "begin":
            begin(request)
        else:
            FAULTS[request["fault"]].end(request)
            shutil.rmtree(FOLDER)
    except (RefusedError, OSError) as error:
        refused = sys.argv[1] == "begin" and isinstance(error, RefusedError)
        print(f"{REFUSED if refused else ''}{error}", file=sys.stderr)
        return 1
    return 0
