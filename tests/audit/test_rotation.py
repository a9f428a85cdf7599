"""Checks that a secret rotation rejects no client under load, and can be resumed after it is killed halfway."""

import base64
import http.client
import os
import signal
import ssl
import threading
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from cluster_cli.security.secrets.secret import Secret
from cluster_cli.security.secrets.store import Secrets
from tests.audit.labs import both_engines_topology
from tests.e2e.conftest import Stack, running_lab
from tests.e2e.support.client import Load
from tests.e2e.support.command import cluster, start, wait_for

LAB = both_engines_topology("audit-rotation", "10.89.70.0/24")
STATS_PAGES = {"10.89.70.11": "/metrics", "10.89.70.12": "/status"}  # statistics pages of haproxy and nginx
COMMAND_TIMEOUT = 1500  # limit in seconds for a command on a busy machine


@pytest.fixture(scope="module")
def stack(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running_lab(tmp_path_factory.mktemp("rotation"), LAB) as lab:
        yield lab


def read_secret(stack: Stack, name: str) -> Secret:
    """Return the current state of a secret."""
    paths = stack.workspace.paths
    return Secrets.open(paths.secrets, paths.name).entry(name)


def stats_page_status(address: str, password: str) -> int:
    """Request the statistics page with the password `password`. Return the HTTP status, or 0 for no response."""
    credentials = base64.b64encode(f"stats:{password}".encode()).decode()
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)  # the conformance suite verifies the certificate
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    connection = http.client.HTTPSConnection(address, 18404, timeout=10, context=context)
    try:
        connection.request(
            "GET", STATS_PAGES[address], headers={"Authorization": f"Basic {credentials}", "Connection": "close"}
        )
        return connection.getresponse().status
    except OSError:
        return 0
    finally:
        connection.close()


@dataclass
class StatsReader:
    """A client that keeps reading the statistics page with the password that is current at each moment.

    Attributes:
        steps: The steps of the rotation during which the client has read the page.
        refused: The responses that rejected a valid password.
        asked: Number of requests.
    """

    stack: Stack
    steps: set[str | None] = field(default_factory=set)
    refused: list[str] = field(default_factory=list)
    asked: int = 0
    _stopped: threading.Event = field(default_factory=threading.Event)

    def __enter__(self) -> "StatsReader":
        self._thread = threading.Thread(target=self._read)
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._stopped.set()
        self._thread.join()

    def _read(self) -> None:
        while not self._stopped.wait(0.02):
            current = read_secret(self.stack, "stats_password")
            passwords = (current.value, current.other) if current.step == "use" else (current.value,)
            statuses = {
                (address, index): stats_page_status(address, password)
                for address in STATS_PAGES
                for index, password in enumerate(passwords)
            }
            if read_secret(self.stack, "stats_password").step != current.step:
                continue  # the rotation moved to another step during the requests, so ignore their results
            self.steps.add(current.step)
            self.asked += len(statuses)
            self.refused += [
                f"{current.step}: {attempt} {code}" for attempt, code in statuses.items() if code != 200
            ]


def test_no_client_is_rejected_during_a_rotation(stack: Stack) -> None:
    before = read_secret(stack, "stats_password").value
    with StatsReader(stack) as reader, Load("10.89.70.11", clients=2) as load:
        result = cluster("secrets", "rotate", "stats_password", "-C", stack.folder, timeout=COMMAND_TIMEOUT)
    print(f"{reader.asked} reads of the statistics, {load.good.total()} requests, {len(load.bad)} failed")
    assert result.code == 0, result
    assert reader.refused == []
    assert reader.steps >= {"accept", "use", "drop"}
    assert not load.bad
    assert {stats_page_status(address, before) for address in STATS_PAGES} == {401}
    assert {stats_page_status(address, read_secret(stack, "stats_password").value) for address in STATS_PAGES} == {
        200
    }


def test_a_killed_rotation_is_unchanged_by_up_and_can_be_resumed(stack: Stack) -> None:
    before = read_secret(stack, "ntp_key")
    process = start("secrets", "rotate", "ntp_key", "-C", str(stack.folder))
    wait_for(
        "the rotation of ntp_key to reach the step `use`",
        lambda: read_secret(stack, "ntp_key").step == "use",
        COMMAND_TIMEOUT,
        every=0.5,
    )
    os.killpg(process.pid, signal.SIGKILL)
    process.communicate(timeout=30)
    interrupted = read_secret(stack, "ntp_key")
    assert set(interrupted.accepted_values) == {before.number + 1, before.number}
    up = cluster("up", stack.folder, timeout=COMMAND_TIMEOUT)
    assert up.code == 0, up
    assert read_secret(stack, "ntp_key") == interrupted
    assert chrony_key_numbers(stack) == {"lb1": [1, 2], "lb2": [1, 2], "web1": [1, 2]}
    result = cluster("secrets", "rotate", "ntp_key", "-C", stack.folder, timeout=COMMAND_TIMEOUT)
    assert result.code == 0, result
    assert chrony_key_numbers(stack) == {"lb1": [2], "lb2": [2], "web1": [2]}
    assert read_secret(stack, "ntp_key").value == interrupted.value
    assert read_secret(stack, "ntp_key").step is None


def chrony_key_numbers(stack: Stack) -> dict[str, list[int]]:
    """Return the numbers of chrony's keys on each node."""
    key_files = {name: stack.on(name, "grep -v ^# /etc/chrony/cluster.keys") for name in ("lb1", "lb2", "web1")}
    return {name: [int(line.split()[0]) for line in text.splitlines()] for name, text in key_files.items()}


@pytest.mark.parametrize("name", ["ssh_host_authority", "ssh_user_authority", "operator_key"])
def test_clients_keep_trusting_the_authority(stack: Stack, name: str) -> None:
    before = read_secret(stack, name).value
    result = cluster("secrets", "rotate", name, "-C", stack.folder, timeout=COMMAND_TIMEOUT)
    assert result.code == 0, result
    assert read_secret(stack, name).value != before
    known_hosts = stack.workspace.paths.known_hosts.read_text()
    assert known_hosts.count("@cert-authority") == 1
    assert stack.on("web1", "cat /etc/ssh/ssh_known_hosts").count("@cert-authority") == 1
    assert len(stack.on("web1", "cat /etc/ssh/cluster_user_authority.pub").splitlines()) == 1
    assert stack.on("web1", "cat ~admin/.ssh/authorized_keys").count("operator of") == 1
    second_run = cluster("up", stack.folder, "-o", "json", timeout=COMMAND_TIMEOUT)
    assert second_run.code == 0, second_run
    assert second_run.json["changed"] == 0


def test_rotations_leave_no_unfinished_state(stack: Stack) -> None:
    rows = cluster("secrets", "list", "-C", stack.folder, "-o", "json").json["secrets"]
    assert {row["rotation"] for row in rows} == {None}
    names = {path.name for path in Path(stack.folder).iterdir()}
    assert names <= {"topology.yml", "secrets.yml", ".secrets.yml.lock"}
