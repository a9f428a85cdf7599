"""Fixtures with labs that several tests share. Tests repair what they break."""

import json
import os
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from cluster_cli.lab.lab import Lab
from cluster_cli.lab.workspace_lab import lab_of
from cluster_cli.render.workspace import Workspace

from .support import small_lab
from .support.command import CHECKOUT, Done, cluster, wait_for
from .support.lean import lean, with_slow_vrrp
from .support.peek import AWAY, Peek

if TYPE_CHECKING:
    from .support.alert_receiver import Receiver


@dataclass
class Stack:
    """A running lab. `first` is the result of the `up` that created it."""

    folder: Path
    first: Done

    @property
    def workspace(self) -> Workspace:
        return Workspace.open(self.folder)

    @cached_property
    def lab(self) -> Lab:
        """The containers of the lab. A changed topology has no effect on them."""
        return lab_of(self.workspace)

    @cached_property
    def peek(self) -> Peek:
        return Peek(self.lab)

    def status(self) -> dict:  # type: ignore[type-arg]
        return cluster("status", self.folder, "-o", "json").json

    def holder(self, address: str) -> str:
        """Return the node that holds a virtual IP."""
        holders = self.status()["virtual_ips"][address]["holders"]
        assert len(holders) == 1, f"{address} is not held by exactly one node: {holders}"
        return str(holders[0])

    def settle(self, seconds: float = 60) -> None:
        """Wait until `cluster status` reports no problem."""
        try:
            wait_for("a healthy status", lambda: self.status()["healthy"], seconds, every=1)
        except AssertionError as error:
            status = self.status()
            for node, row in status["nodes"].items():
                for unit in row["failed_units"]:
                    print(self.on(node, f"journalctl --no-pager -n 10 -u {unit}"))
            raise AssertionError(f"{error}: {status['problems']}") from None

    def on(self, node: str, command: str, seconds: float = 60) -> str:
        """Run a command as root on a node, without SSH."""
        words = ["sh", "-c", command]
        done = self.peek.run(node, words, seconds)
        if done.returncode == AWAY:
            done = self.lab.exec(node, words, timeout=seconds)
        assert done.returncode == 0, done
        return str(done.stdout)


# Directory of labs that stay up after the tests, so that the next run can reuse them. For debugging, not for CI.
KEPT = os.environ.get("CLUSTER_LABS")
FAILURE_CHARACTERS = 4000  # how much of a failure is printed
LOCKED = 75  # exit code while another run is active


@pytest.fixture(scope="session", autouse=True)
def own_places(tmp_path_factory: pytest.TempPathFactory) -> None:
    """Separate the state, secrets and sockets of the tests from those of the user."""
    root = Path(KEPT) / "xdg" if KEPT else tmp_path_factory.mktemp("xdg")
    for name in ("XDG_STATE_HOME", "XDG_CONFIG_HOME"):
        os.environ[name] = str(root / name.lower())
    os.environ.pop("CLUSTER_TOPOLOGY", None)


def pytest_runtest_logreport(report: pytest.TestReport) -> None:
    """Print the reason of a failure at once, because the summary may come an hour later."""
    if report.failed and report.when == "call":
        print(f"\n{report.longreprtext[-FAILURE_CHARACTERS:]}\n", flush=True)


UP: list[Path] = []  # the labs of this session


def remove(folder: Path) -> None:
    """Remove a lab. If an interrupted run still holds its lock, wait for that run to end."""
    wait_for(
        "the interrupted run to release the lock of the lab",
        lambda: cluster("down", folder, "--yes").code != LOCKED,
        60,
        every=1,
    )


def make_room() -> None:
    """Remove the labs of earlier modules, because memory and inotify instances suffice for only a few labs."""
    while UP:
        remove(UP.pop())


def bring_up(folder: Path, text: str, *options: str) -> Done:
    """Write a topology and run `up`, after removing the remains of an aborted test."""
    if not KEPT:
        make_room()
        UP.append(folder)
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "topology.yml").write_text(text)
    if not KEPT:
        remove(folder)
    return cluster("up", folder, "-o", "json", *options, timeout=1200)


def kept(folder: Path, text: str) -> Done | None:
    """Return the status of a lab from an earlier run if it is healthy and has this topology, or None."""
    path = folder / "topology.yml"
    if not KEPT or not path.exists() or path.read_text() != text:
        return None
    done = cluster("status", folder, "-o", "json")
    return done if done.code == 0 else None


def place(folder: Path) -> Path:
    """Return the directory of a lab: the given one, or one in CLUSTER_LABS."""
    return Path(KEPT) / folder.name if KEPT else folder


@contextmanager
def running(folder: Path, text: str, *options: str) -> Iterator[Stack]:
    """Run a lab with this topology, and remove it at the end. `options` are passed to `cluster up`."""
    folder = place(folder)
    try:
        done = kept(folder, text) or bring_up(folder, text, *options)
        assert done.code == 0, done
        yield Stack(folder, done)
    finally:
        if not KEPT:
            remove(folder)


@pytest.fixture(scope="session")
def stack(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """Return the seven-node lab of the README, with another name."""
    folder = tmp_path_factory.mktemp("e2e")
    text = (CHECKOUT / "inventories/lab/topology.yml").read_text()
    text = text.replace("name: lab", "name: e2e").replace("10.89.40.", "10.89.60.")
    with running(folder, text) as found:
        print(json.dumps(found.first.json["stages"]))
        yield found


@pytest.fixture(scope="session")
def four_nodes(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """Return a lab with two load balancers and two web servers, for tests that run `up` many times."""
    text = lean((Path(__file__).parent / "support/four_nodes.yml").read_text())
    with running(tmp_path_factory.mktemp("changes"), with_slow_vrrp(text), "--no-verify") as found:
        yield found


@pytest.fixture(scope="session")
def keys(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return a directory with the SSH keys of the operators of the small lab."""
    return small_lab.create_keys(place(tmp_path_factory.mktemp("keys")))


@pytest.fixture(scope="session")
def lab(tmp_path_factory: pytest.TempPathFactory, keys: Path) -> Iterator[Stack]:
    """Return the three-node lab that is shared by the tests of operators, logs and the firewall."""
    text = with_slow_vrrp(small_lab.topology(keys))
    with running(tmp_path_factory.mktemp("small"), text, "--no-verify") as found:
        yield found


@pytest.fixture(scope="module")
def receiver() -> Iterator["Receiver"]:
    """Return a receiver of alerts that listens on this machine."""
    from .support.alert_receiver import Receiver  # imported here to avoid a circular import

    found = Receiver()
    with found.listening():
        yield found
