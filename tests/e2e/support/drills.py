"""Runs of `cluster drill`, and what a killed one leaves on the nodes."""

import os
import signal
import time
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from cluster_cli.operations.drills import catalogue
from cluster_cli.operations.drills.series import LOG
from cluster_cli.operations.drills.undo import ACCOUNT, SCHEMA, TIMER
from cluster_cli.render.load import parse
from cluster_node.drill.delay import DETOUR
from cluster_node.drill.fault import FOLDER
from cluster_node.drill.packets import TABLE

from ..conftest import Stack
from .command import Done, cluster, start, wait_for

PRIMARY_LOST = "database/main/primary-lost"
LEFT_SECONDS = 60  # time limit for the nodes to clean up after a killed drill
HEALTHY_SECONDS = 300  # as in a drill; a database node must also rejoin its group
# Prints what is left of a fault: its unit, packet rules, interfaces, files, mounts and frozen processes.
FAULT = (
    f"systemctl is-active cluster-drill | grep -v inactive; nft list tables | grep {TABLE}; "
    f"ip -o link | grep -e {DETOUR} -e netem; ls -d {FOLDER} 2>/dev/null; grep cluster-drill /proc/1/mountinfo; "
    "ps -e -o state=,comm= | grep ^T; true"
)
# Prints what is left of the test clients on a database node.
ROWS = (
    f"systemctl is-active {TIMER}.timer | grep -x active; mariadb -BN -e \"SHOW DATABASES LIKE '{SCHEMA}'; "
    f"SELECT user FROM mysql.user WHERE user = '{ACCOUNT}'\" 2>&1; true"
)


def targets(topology: str) -> list[str]:
    """Return the services of a topology that have drills which need no --force."""
    return list(dict.fromkeys(each.target.name for each in catalogue.drills(parse(topology)) if each.usual))


def drill(stack: Stack, *words: str, seconds: float = 1800) -> Done:
    """Run drills, and print what clients noticed."""
    done = cluster("drill", *words, "-C", stack.folder, "-o", "json", timeout=seconds)
    assert done.out, done
    assert "drills" in done.json, done
    for row in done.json["drills"]:
        worst = max((client["outage"] for client in row["clients"]), default=0)
        print(f"{row['drill']}: {row['verdict']}, longest outage {worst:g} s {row['reasons']}")
    return done


def meet_the_objectives(done: Done) -> None:
    """Fail unless all drills have passed."""
    rows = done.json["drills"]
    assert [(row["drill"], row["verdict"], row["reasons"]) for row in rows if row["verdict"] != "passed"] == []
    assert done.code == 0, done


def end_and_lose_nothing(stack: Stack, name: str, *allowed: str, options: Sequence[str] = ()) -> dict[str, Any]:
    """Force a drill, and return its result. It may fail only for an outage, or a reason with an `allowed` text."""
    stack.settle()
    [row] = drill(stack, name, "--force", *options).json["drills"]
    assert row["moments"]["healthy"] is not None, row["reasons"]
    assert row["unmeasured"] == {}
    expected = ("the objective is", *allowed)
    assert [reason for reason in row["reasons"] if not any(text in reason for text in expected)] == []
    return row


def replicas(stack: Stack) -> list[str]:
    """Return the replicas of the database `main`."""
    return list(stack.status()["databases"]["main"]["replicas"])


def replace_the_primary(stack: Stack) -> None:
    """Run the drill `primary-lost`, and check that the old primary is a replica afterwards."""
    [old] = end_and_lose_nothing(stack, PRIMARY_LOST)["nodes"]
    assert old in replicas(stack)


def kill_drill(
    stack: Stack, name: str, since: str, moment: float, *options: str, sent: int = signal.SIGKILL
) -> None:
    """Kill a drill `moment` seconds after its "start", its "fault" or a message, and wait for the undo."""
    nodes, databases = stack.workspace.topology.nodes, stack.workspace.topology.databases.values()
    process = start("drill", name, "-C", stack.folder, "--plain", *options)
    assert process.stderr
    lines = (line for line in process.stderr if name in line)  # lines say "a node" until one is chosen
    reached = {"start": lambda _: True, "fault": lambda line: "a node" not in line}
    assert any(map(reached.get(since, lambda line: since in line), lines)), f"{name} ended before its {since}"
    time.sleep(moment)
    assert process.poll() is None, f"{name} had ended after {moment:.1f} s"
    os.killpg(process.pid, sent)
    killed, active = time.monotonic(), [node for node in nodes if remains(stack, node, FAULT)]
    checks = [*((node, FAULT) for node in nodes), *((node, ROWS) for each in databases for node in each.nodes)]
    wait_for("nothing to be left", lambda: not any(remains(stack, *each) for each in checks), LEFT_SECONDS, 1)
    clean = time.monotonic() - killed
    stack.settle(HEALTHY_SECONDS)
    process.communicate(timeout=10)
    assert [text for log in stack.workspace.paths.state.glob(f"runs/*/{LOG}") if (text := log.read_text())] == []
    print(
        f"{name}, killed {moment:.1f} s after its {since}, with a fault on {', '.join(active) or 'no node'}: "
        f"nothing left after {clean:.1f} s, healthy after {time.monotonic() - killed:.1f} s "
        f"(load {os.getloadavg()[0]:.0f})"
    )


def lose_control_machine(stack: Stack, name: str, node: str) -> None:
    """Kill a drill and all its processes while a node has the fault, and wait for the fault to end."""
    process = start("drill", name, "-C", stack.folder, "--plain")
    wait_for("the fault", lambda: remains(stack, node, f"ls {FOLDER}/begun 2>/dev/null; true"), 60, every=0.5)
    os.kill(process.pid, signal.SIGSTOP)
    tasks = Path(f"/proc/{process.pid}/task").iterdir()
    for child in [int(each) for task in tasks for each in (task / "children").read_text().split()]:
        with suppress(ProcessLookupError):
            os.kill(child, signal.SIGKILL)
    os.killpg(process.pid, signal.SIGKILL)
    seconds = wait_for("the fault to end", lambda: not remains(stack, node, FAULT), LEFT_SECONDS, every=1)
    process.communicate(timeout=10)
    print(f"{name}, killed with its guard: {node} had ended the fault after {seconds:.1f} s")
    stack.settle(HEALTHY_SECONDS)


def remains(stack: Stack, node: str, command: str) -> str:
    """Return the output of a command on a node, or why it could not run, for example because the node is down."""
    done = stack.peek.run(node, ["sh", "-c", command])
    return done.stdout + (f"exit code {done.returncode}" if done.returncode else "")
