"""Look at the servers of Spark on this node. Usage: spark STEP.

status           print the state of the master and of the history server
metrics FILE     write that state for the node exporter
healthy SERVER   succeed if the master, worker or history server works
active           succeed if the master is the active one
room             print how many executors of 512 MiB the workers can start now
crowded_out      succeed if the job of verification waits, because other jobs fill the workers
decommission PID let the worker's executors finish their tasks, and wait until they have ended
"""

import os
import signal
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.metrics import Sample, write_samples
from cluster_node.base.steps import run_step
from cluster_node.base.waiting import wait_for
from cluster_node.spark.pages import SETTINGS, Settings, active_page, read_page

MASTER_STATES = {"ALIVE": "active", "STANDBY": "standby"}  # all others are steps of a takeover
WORKER_STATES = {"DECOMMISSIONED": "leaving", "ALIVE": "alive"}
SMALL_EXECUTOR_MIB = 512


def status(settings: Settings) -> dict[str, Any]:
    """Return the state of this node's servers. The active master adds its workers and applications."""
    state: dict[str, Any] = {}
    if "history" in settings["servers"]:
        state["history"] = "up" if read_page(settings, "history") else None
    if "master" in settings["servers"]:
        state |= describe_master(read_page(settings, "master"), settings["workers"])
    return state


def describe_master(page: dict[str, Any], addresses: dict[str, str]) -> dict[str, Any]:
    """Return what a master's page says. It also lists the earlier, dead processes of each worker."""
    if page.get("status") != "ALIVE":
        return {"master": MASTER_STATES.get(page["status"], "recovering") if page else None}
    known = {row["host"]: WORKER_STATES[row["state"]] for row in page["workers"] if row["state"] in WORKER_STATES}
    states = [row["state"] for row in page["activeapps"]]
    return {
        "master": "active",
        "workers": {node: known.get(address) for node, address in addresses.items()},
        "cores": page["cores"],
        "cores_used": page["coresused"],
        "running": states.count("RUNNING"),
        "waiting": states.count("WAITING"),
    }


def samples(state: dict[str, Any]) -> Iterator[Sample]:
    """Yield a state as metrics."""
    for server in ("master", "history"):
        if server in state:
            yield "server_up", {"server": server}, bool(state[server])
    if "master" in state:
        yield "master_active", {}, state["master"] == "active"
    if "workers" in state:
        yield from (("worker_alive", {"node": node}, it == "alive") for node, it in state["workers"].items())
        yield from ((name, {}, state[name]) for name in ("cores", "cores_used"))
        yield from ((f"applications_{name}", {}, state[name]) for name in ("running", "waiting"))


def write_metrics(settings: Settings, path: str) -> None:
    """Write the file for the node exporter."""
    write_samples(path, "cluster_spark", samples(status(settings)))


def healthy(settings: Settings, server: str) -> None:
    """Raise RefusedError unless a server answers, and has found the active master if it needs one."""
    if not (page := read_page(settings, server)):
        raise RefusedError(f"the page of the {server} server does not answer")
    if server == "master" and not active_page(settings):
        raise RefusedError("no master is active")
    if server == "worker" and not page["masterurl"]:
        raise RefusedError("no master has accepted the worker")


def active(settings: Settings) -> None:
    """Raise RefusedError unless this node's master is the active one."""
    if read_page(settings, "master").get("status") != "ALIVE":
        raise RefusedError("this master is not active")


def room(settings: Settings) -> int:
    """Return how many small executors fit on the workers. Raises RefusedError if no master is active."""
    if not (page := active_page(settings)):
        raise RefusedError("no master is active")
    alive = (row for row in page["workers"] if row["state"] == "ALIVE")
    return sum(min(row["coresfree"], row["memoryfree"] // SMALL_EXECUTOR_MIB) for row in alive)


def crowded_out(settings: Settings) -> None:
    """Raise RefusedError unless the job of verification has no executor, and there is no room for one."""
    jobs = active_page(settings).get("activeapps", ())
    if not any(job["name"] == "cluster-check" and not job["cores"] for job in jobs) or room(settings):
        raise RefusedError("the job does not wait for room")


def decommission(settings: Settings, pid: str = "") -> None:
    """Tell the worker to take no more work, and wait for its child processes. systemd omits a dead one's PID."""

    def is_idle() -> bool:
        try:
            return not any(path.read_text() for path in Path(f"/proc/{pid}/task").glob("*/children"))
        except OSError:  # a thread has ended meanwhile
            return False

    if pid and not is_idle():
        os.kill(int(pid), signal.SIGPWR)
        try:
            wait_for(is_idle, settings["drain_seconds"], "executors are still running, and will be killed", 1.0)
        except RefusedError as error:
            print(error)  # the stop has not failed


STEPS: dict[str, Callable[..., Any]] = {
    "status": status,
    "metrics": write_metrics,
    "healthy": healthy,
    "active": active,
    "room": room,
    "crowded_out": crowded_out,
    "decommission": decommission,
}


def main() -> None:
    """Execute the step that the command line names."""
    settings = read_json(SETTINGS)
    run_step(__doc__, {name: partial(step, settings) for name, step in STEPS.items()})
