"""Only one `cluster` command may change a cluster at a time, even if there are several control machines.

A running command (a "run") locks the nodes. The lock on a node is a lease: it expires unless the run renews it. In
these tests, a local file stands in for the node.
"""

import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.nodes.lock import lease
from cluster_cli.nodes.lock.current_run import active_run
from cluster_cli.nodes.lock.lease import LEASE_FILE, LEASE_SECONDS, Lease, refuse_expired
from cluster_cli.nodes.ssh import CommandResult
from cluster_node.sent import lock as program

OWNER = {"who": "ann", "host": "laptop", "pid": 7, "verb": "up"}
SendRequest = Callable[..., dict[str, Any]]


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch) -> SimpleNamespace:
    """Fake the clock of the node and the control machine. Its attribute `now` is the time since boot."""
    clock = SimpleNamespace(now=1000.0)
    monkeypatch.setattr(program.time, "clock_gettime", lambda _: clock.now)
    monkeypatch.setattr(lease, "clock_gettime", lambda _: clock.now)
    return clock


@pytest.fixture
def ask(tmp_path: Path) -> SendRequest:
    """Return a function that sends a request to the node and returns its reply."""

    def send(action: str, run: str, control: str, **fields: Any) -> dict[str, Any]:
        request = {
            "action": action,
            "run": run,
            "control": control,
            "owner": OWNER,
            "seconds": LEASE_SECONDS,
            **fields,
        }
        return program.handle_request(request, str(tmp_path / "node.json"))

    return send


def test_a_second_machine_is_refused_until_the_lease_ends(ask: SendRequest, clock: SimpleNamespace) -> None:
    """The refusal names the lock's owner. A lock that is not renewed, for example after a kill, expires."""
    assert ask("take", "one", "a")["state"] == "held"
    clock.now += 30
    expected = {"state": "taken", "owner": OWNER, "age": 30, "ends_in": LEASE_SECONDS - 30}
    assert ask("take", "two", "b") == ask("look", "two", "b") == expected
    assert ask("renew", "one", "a", again=True)["state"] == "held"
    clock.now += LEASE_SECONDS - 1
    assert ask("take", "two", "b")["state"] == "taken"
    clock.now += 2
    assert ask("take", "two", "b")["state"] == "held"
    assert ask("renew", "one", "a", again=False)["state"] == "taken"


def test_the_same_machine_takes_over_at_once(ask: SendRequest, clock: SimpleNamespace) -> None:  # noqa: ARG001
    """A killed run does not block a new run by the same user on the same control machine.

    The new run already holds that machine's local lock, which proves that the earlier run has exited.
    """
    ask("take", "one", "a")
    assert ask("take", "two", "a") == {"state": "held", "interrupted": "one", "remaining": []}


def test_status_finds_the_active_run(ask: SendRequest, tmp_path: Path, clock: SimpleNamespace) -> None:
    """`cluster status` reads the lock file and the uptime, and ignores an expired lease."""
    ask("take", "one", "a")
    text = (tmp_path / "node.json").read_text()
    assert active_run(["", "1.5\n", f"{clock.now + 40}\n{text}"]) == {**OWNER, "seconds": 40}
    assert active_run([f"{clock.now + LEASE_SECONDS + 1}\n{text}"]) is None


def test_nothing_is_left_on_the_node(ask: SendRequest, tmp_path: Path) -> None:
    """Releasing a lock deletes its file. A run cannot release the lock of another run."""
    ask("take", "one", "a")
    ask("release", "two", "b")
    assert (tmp_path / "node.json").exists()
    ask("release", "one", "a")
    ask("look", "two", "b")
    assert list(tmp_path.iterdir()) == []


def test_a_vanished_lock_is_taken_again_only_before_the_lease_expires(ask: SendRequest) -> None:
    """If a node's reboot removes the lock, the run takes the lock again only while its lease is still valid.

    After the lease has expired, that would be unsafe, because another run might have held the lock in between.
    """
    assert ask("renew", "one", "a", again=False)["state"] == "absent"
    assert ask("renew", "one", "a", again=True)["state"] == "held"


def test_remaining_processes_of_a_killed_run_are_reported_and_terminated(ask: SendRequest) -> None:
    """The killed run's processes are recognised by an environment variable. Other processes keep running."""
    ask("take", "one", "a")
    args = ["sleep", "300"]
    own = subprocess.Popen(args, env={program.RUN_VARIABLE: "one"})
    other = subprocess.Popen(args, env={program.RUN_VARIABLE: "one-more"})
    try:
        assert ask("take", "two", "a")["remaining"] == ["sleep 300"]
        ask("end", "one", "a", seconds=0)
        assert own.wait(5) == -15
        assert other.poll() is None
    finally:
        own.kill()
        other.kill()


@pytest.fixture
def machine(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Callable[[str], Lease]]:
    """Return a function that starts a run on a named control machine. Local Python stands in for the node."""

    def run(host: Host, _command: str, *, stdin: str, **_: object) -> CommandResult:
        text = stdin.replace(program.LOCK_FILE, str(tmp_path / "node.json"))
        result = subprocess.run(
            [sys.executable, "-I", "-"], input=text, capture_output=True, text=True, check=False
        )
        return CommandResult(host.name, result.returncode, result.stdout, result.stderr)

    def start_run(name: str) -> Lease:
        folder = tmp_path / name
        folder.mkdir()
        runs.append(Lease(f"run-{name}", name, OWNER, folder / LEASE_FILE))
        return runs[-1]

    runs: list[Lease] = []
    monkeypatch.setattr(ssh, "run", run)
    yield start_run
    for started in runs:
        started.stop_event.set()


def take_lock(run: Lease) -> None:
    """Lock the only node."""
    hosts = [Host("n1", "10.0.0.1", (), {})]
    run.accept(hosts, run.send(hosts, "take"), lease.boot_seconds())


def test_a_run_without_its_lock_stops(machine: Callable[[str], Lease], tmp_path: Path) -> None:
    """A run exits with code 75 if another run has taken its lock, as after a long suspend of its machine."""
    first, second = machine("a"), machine("b")
    take_lock(first)
    refuse_expired(first.file.parent)
    with pytest.raises(ClusterError, match="another run") as refused:
        take_lock(second)
    assert refused.value.code == Exit.LOCKED
    assert "ann@laptop, process 7, `cluster up`" in refused.value.where
    assert "kill -INT 7" in refused.value.hint
    (tmp_path / "node.json").unlink()  # as if its lease had expired
    take_lock(second)
    first.expires_at = 0
    for check in (first.check, lambda: refuse_expired(first.file.parent)):
        with pytest.raises(ClusterError, match="lost its lock") as lost:
            check()
        assert lost.value.code == Exit.LOCKED
    first.release()
    assert (tmp_path / "node.json").exists()
    second.release()
    assert not (tmp_path / "node.json").exists()


def test_a_renewal_does_not_run_with_a_lowered_priority(
    machine: Callable[[str], Lease], monkeypatch: pytest.MonkeyPatch
) -> None:
    run, commands = machine("a"), []
    take_lock(run)
    monkeypatch.setattr(
        ssh, "run", lambda host, command, **_: commands.append(command) or CommandResult(host.name, 0, "", "")
    )
    run.renew()
    assert [command.split()[:2] for command in commands] == [["exec", "python3"]]
