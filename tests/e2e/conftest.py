"""Fixtures that provide labs (clusters of containers). Tests share these labs, and must repair what they break."""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from cluster_cli.providers.containers.lab import Lab
from cluster_cli.providers.containers.workspace_lab import open_lab
from cluster_cli.render.workspace import Workspace

from .support import small_lab
from .support.abandoned import lab_session
from .support.command import CHECKOUT, Done, cluster, wait_for
from .support.lean import with_slow_vrrp, without_hardening
from .support.peek import NODE_DOWN, NodeExecutor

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
        """The containers of the lab. This value is cached, so it ignores later changes of the topology."""
        return open_lab(self.workspace)

    @cached_property
    def peek(self) -> NodeExecutor:
        return NodeExecutor(self.lab)

    def status(self) -> dict:  # type: ignore[type-arg]
        return cluster("status", self.folder, "-o", "json").json

    def holder(self, address: str) -> str:
        """Return the node that holds a virtual IP. If the address is moving, wait until it has arrived."""
        show, nodes = ["ip", "-oneline", "address", "show", "to", address], self.workspace.topology.nodes
        holders: list[str] = []

        def has_one_holder() -> bool:
            holders[:] = [node for node in nodes if self.peek.run(node, show).stdout]
            return len(holders) == 1

        wait_for(f"exactly one node to hold {address}", has_one_holder, 30)
        return holders[0]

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
        argv = ["sh", "-c", command]
        result = self.peek.run(node, argv, seconds)
        if result.returncode == NODE_DOWN:
            result = self.lab.exec(node, argv, timeout=seconds)
        assert result.returncode == 0, result
        return str(result.stdout)


# If set, labs stay up after the tests, and the next run reuses them from this directory.
# For debugging, not for CI.
KEPT_LABS_DIR = os.environ.get("CLUSTER_LABS")
FAILURE_CHARACTERS = 4000  # maximum number of characters to print for a failure
LOCKED = 75  # exit code while another run is active


@pytest.fixture(scope="session", autouse=True)
def own_places(tmp_path_factory: pytest.TempPathFactory) -> None:
    """Separate the state, secrets and sockets of the tests from those of the user."""
    root = Path(KEPT_LABS_DIR) / "xdg" if KEPT_LABS_DIR else tmp_path_factory.mktemp("xdg")
    for name in ("XDG_STATE_HOME", "XDG_CONFIG_HOME"):
        os.environ[name] = str(root / name.lower())
    os.environ.pop("CLUSTER_TOPOLOGY", None)


@pytest.fixture(scope="session", autouse=True)
def no_abandoned_labs(tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    """Remove the labs that killed test sessions left behind."""
    with lab_session(tmp_path_factory.getbasetemp()):
        yield


def pytest_runtest_logreport(report: pytest.TestReport) -> None:
    """Print the reason of a failure at once, because the summary may come an hour later."""
    if report.failed and report.when == "call":
        print(f"\n{report.longreprtext[-FAILURE_CHARACTERS:]}\n", flush=True)


ACTIVE_LABS: list[Path] = []  # the labs of this session


def remove_lab(folder: Path) -> None:
    """Remove a lab. If an interrupted run still holds the lab's lock, wait for that run to exit."""
    wait_for(
        "the interrupted run to release the lock of the lab",
        lambda: cluster("down", folder, "--yes").code != LOCKED,
        60,
        every=1,
    )


def remove_earlier_labs() -> None:
    """Remove the labs of earlier test modules. A machine has memory and inotify instances for only a few labs."""
    while ACTIVE_LABS:
        remove_lab(ACTIVE_LABS.pop())


def bring_up(folder: Path, text: str, *options: str) -> Done:
    """Write a topology and run `up`. Unless labs are kept, first remove any lab that still exists."""
    if not KEPT_LABS_DIR:
        remove_earlier_labs()
        ACTIVE_LABS.append(folder)
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "topology.yml").write_text(text)
    if not KEPT_LABS_DIR:
        remove_lab(folder)
    return cluster("up", folder, "-o", "json", *options, timeout=1200)


def reusable_lab_status(folder: Path, text: str) -> Done | None:
    """Return the status of an earlier run's lab if it is healthy and has this topology. Otherwise, return None."""
    path = folder / "topology.yml"
    if not KEPT_LABS_DIR or not path.exists() or path.read_text() != text:
        return None
    result = cluster("status", folder, "-o", "json")
    return result if result.code == 0 else None


def lab_folder(folder: Path) -> Path:
    """Return the directory of a lab.

    This is `folder`, unless CLUSTER_LABS is set. In that case, it is the subdirectory of CLUSTER_LABS that has the
    same name as `folder`.
    """
    return Path(KEPT_LABS_DIR) / folder.name if KEPT_LABS_DIR else folder


@contextmanager
def running_lab(folder: Path, text: str, *options: str) -> Iterator[Stack]:
    """Run a lab with this topology, and remove it at the end. `options` are passed to `cluster up`."""
    folder = lab_folder(folder)
    try:
        result = reusable_lab_status(folder, text) or bring_up(folder, text, *options)
        assert result.code == 0, result
        yield Stack(folder, result)
    finally:
        if not KEPT_LABS_DIR:
            remove_lab(folder)


@pytest.fixture(scope="session")
def stack(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """Return the seven-node lab of the README, with another name."""
    folder = tmp_path_factory.mktemp("e2e")
    text = (CHECKOUT / "inventories/lab/topology.yml").read_text()
    text = text.replace("name: lab", "name: e2e").replace("10.89.40.", "10.89.60.")
    with running_lab(folder, text) as running_stack:
        yield running_stack


@pytest.fixture(scope="session")
def four_nodes(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """Return a lab with two load balancers and two web servers, for tests that run `up` many times."""
    text = without_hardening((Path(__file__).parent / "support/four_nodes.yml").read_text())
    with running_lab(tmp_path_factory.mktemp("changes"), with_slow_vrrp(text), "--no-verify") as running_stack:
        yield running_stack


@pytest.fixture(scope="session")
def keys(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return a directory with the SSH keys of the operators of the small lab."""
    return small_lab.create_keys(lab_folder(tmp_path_factory.mktemp("keys")))


@pytest.fixture(scope="session")
def lab(tmp_path_factory: pytest.TempPathFactory, keys: Path) -> Iterator[Stack]:
    """Return the three-node lab that the tests of operators, logs and the firewall share."""
    text = with_slow_vrrp(small_lab.topology(keys))
    with running_lab(tmp_path_factory.mktemp("small"), text, "--no-verify") as running_stack:
        yield running_stack


@pytest.fixture(scope="module")
def receiver() -> Iterator["Receiver"]:
    """Return a receiver of alerts that listens on this machine."""
    from .support.alert_receiver import Receiver  # imported here to avoid a circular import

    alert_receiver = Receiver()
    with alert_receiver.listening():
        yield alert_receiver
