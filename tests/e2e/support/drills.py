"""Helpers that run drills (fault injection tests), and check that a killed drill leaves nothing on the nodes."""

import os
import signal
import time
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from cluster_cli.control.database.drill.schema import ACCOUNT, SCHEMA, TIMER
from cluster_cli.operations.drills import catalogue
from cluster_cli.operations.drills.series import GUARD_LOG
from cluster_cli.render.load import parse
from cluster_node.drill.delay import VETH_PREFIX
from cluster_node.drill.fault import DRILL_DIR
from cluster_node.drill.packets import TABLE
from tests.figures import report

from ..conftest import Stack
from .command import Done, cluster, start, wait_for

PRIMARY_LOST = "database/main/primary-lost"
TOO_SLOW = "the objective is"  # marks a long outage or many failed requests, but never lost writes
CLEANUP_SECONDS = 60  # time limit for the nodes to clean up after a killed drill
HEALTHY_SECONDS = 300  # the limit that a drill uses; long enough for a database node to rejoin its group
# Prints the leftovers of a fault: its unit, packet rules, interfaces, files, mounts and frozen processes.
FAULT_LEFTOVERS = (
    f"systemctl is-active cluster-drill | grep -v inactive; nft list tables | grep {TABLE}; "
    f"ip -o link | grep -e {VETH_PREFIX} -e netem; ls -d {DRILL_DIR} 2>/dev/null; "
    "grep cluster-drill /proc/1/mountinfo; ps -e -o state=,comm= | grep ^T; true"
)
# Prints the leftovers of the test clients on a database node.
CLIENT_LEFTOVERS = (
    f"systemctl is-active {TIMER}.timer | grep -x active; mariadb -BN -e \"SHOW DATABASES LIKE '{SCHEMA}'; "
    f"SELECT user FROM mysql.user WHERE user = '{ACCOUNT}'\" 2>&1; true"
)


def targets(topology: str) -> list[str]:
    """Return each service of a topology for which at least one drill runs without --force."""
    return list(
        dict.fromkeys(
            entry.target.name for entry in catalogue.list_drills(parse(topology)) if entry.runs_by_default
        )
    )


def drill(stack: Stack, *args: str, seconds: float = 1800) -> Done:
    """Run drills, and report the longest outage of each."""
    result = cluster("drill", *args, "-C", stack.folder, "-o", "json", timeout=seconds)
    assert result.out, result
    assert "drills" in result.json, result
    for row in result.json["drills"]:
        worst = max((client["outage"] for client in row["clients"]), default=0)
        print(f"{row['drill']}: {row['verdict']} {row['reasons']}")
        report(f"{stack.workspace.topology.name}: {row['drill']}: outage", worst, "s")
    return result


def assert_drills_passed(result: Done) -> None:
    """Fail unless all drills have passed, or have only missed an objective that depends on the machine's speed."""
    rows = result.json["drills"]
    for row in rows:
        is_slow = row["reasons"] and all(TOO_SLOW in reason for reason in row["reasons"])
        assert row["verdict"] == "passed" or is_slow, (row["drill"], row["verdict"], row["reasons"])
    assert result.code == any(row["reasons"] for row in rows), result


def run_forced_drill(stack: Stack, name: str, *allowed: str, options: Sequence[str] = ()) -> dict[str, Any]:
    """Run a drill with --force, and return its result.

    The drill is allowed to fail only because an outage was too long, or for a reason that contains one of the
    texts in `allowed`.
    """
    stack.settle()
    [row] = drill(stack, name, "--force", *options).json["drills"]
    assert row["moments"]["healthy"] is not None, row["reasons"]
    assert row["unmeasured"] == {}
    expected = (TOO_SLOW, *allowed)
    assert [reason for reason in row["reasons"] if not any(text in reason for text in expected)] == []
    return row


def replicas(stack: Stack) -> list[str]:
    """Return the replicas of the database `main`."""
    return list(stack.status()["databases"]["main"]["replicas"])


def check_primary_replaced(stack: Stack) -> None:
    """Run the drill `primary-lost`, and check that the old primary is a replica afterwards."""
    [old] = run_forced_drill(stack, PRIMARY_LOST)["nodes"]
    assert old in replicas(stack)


def kill_drill(
    stack: Stack, name: str, since: str, delay: float, *options: str, signum: int = signal.SIGKILL
) -> None:
    """Kill a drill `delay` seconds after the event `since`, and wait until the nodes have cleaned up.

    `since` is "start", "fault", or a text that the drill prints.
    """
    nodes, databases = stack.workspace.topology.nodes, stack.workspace.topology.databases.values()
    process = start("drill", name, "-C", stack.folder, "--plain", *options)
    assert process.stderr
    lines = (line for line in process.stderr if name in line)  # the lines say "a node" until a node is chosen
    reached = {"start": lambda _: True, "fault": lambda line: "a node" not in line}
    assert any(map(reached.get(since, lambda line: since in line), lines)), f"{name} exited before its {since}"
    time.sleep(delay)
    assert process.poll() is None, f"{name} had already exited after {delay:.1f} s"
    os.killpg(process.pid, signum)
    killed_at, active = time.monotonic(), [node for node in nodes if leftovers(stack, node, FAULT_LEFTOVERS)]
    checks = [
        *((node, FAULT_LEFTOVERS) for node in nodes),
        *((node, CLIENT_LEFTOVERS) for item in databases for node in item.nodes),
    ]
    wait_for("the cleanup", lambda: not any(leftovers(stack, *item) for item in checks), CLEANUP_SECONDS, 1)
    cleanup_seconds = time.monotonic() - killed_at
    stack.settle(HEALTHY_SECONDS)
    process.communicate(timeout=10)
    assert [
        text for log in stack.workspace.paths.state.glob(f"runs/*/{GUARD_LOG}") if (text := log.read_text())
    ] == []
    print(
        f"{name}, killed {delay:.1f} s after its {since}, with a fault on {', '.join(active) or 'no node'}: "
        f"nothing left after {cleanup_seconds:.1f} s, healthy after {time.monotonic() - killed_at:.1f} s "
        f"(load {os.getloadavg()[0]:.0f})"
    )


def lose_control_machine(stack: Stack, name: str, node: str) -> None:
    """Kill a drill and all its processes while a node has the fault, and wait for the fault to end."""
    process = start("drill", name, "-C", stack.folder, "--plain")
    wait_for("the fault", lambda: leftovers(stack, node, f"ls {DRILL_DIR}/begun 2>/dev/null; true"), 60, every=0.5)
    os.kill(process.pid, signal.SIGSTOP)
    tasks = Path(f"/proc/{process.pid}/task").iterdir()
    for child in [int(pid) for task in tasks for pid in (task / "children").read_text().split()]:
        with suppress(ProcessLookupError):
            os.kill(child, signal.SIGKILL)
    os.killpg(process.pid, signal.SIGKILL)
    seconds = wait_for(
        "the fault to end", lambda: not leftovers(stack, node, FAULT_LEFTOVERS), CLEANUP_SECONDS, every=1
    )
    process.communicate(timeout=10)
    print(f"{name}, killed with its guard: {node} had ended the fault after {seconds:.1f} s")
    stack.settle(HEALTHY_SECONDS)


def leftovers(stack: Stack, node: str, command: str) -> str:
    """Return the output of a command on a node, or why it could not run, for example because the node is down."""
    result = stack.peek.run(node, ["sh", "-c", command])
    return result.stdout + (f"exit code {result.returncode}" if result.returncode else "")
