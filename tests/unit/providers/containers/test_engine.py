"""Calls of the container engine, and the errors if the engine is unusable. These tests run no real engine."""

import json
import os
import subprocess
import sys
from ipaddress import IPv4Address

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.providers.containers import command, engine
from cluster_cli.providers.containers.command import ProcessResult
from cluster_cli.providers.containers.engine import DEAD, Engine
from cluster_cli.providers.containers.engine_differences import DOCKER, PODMAN
from cluster_cli.providers.containers.node_setup import parse_report


def test_the_command_line_has_sudo_and_the_runtime():
    assert Engine(PODMAN, sudo=("sudo", "-n"), runtime="runc").argv("ps") == [
        *("sudo", "-n", "podman", "--runtime", "runc", "ps")
    ]
    assert Engine(DOCKER).argv("ps") == ["docker", "ps"]


def test_a_missing_engine_has_an_installation_hint(monkeypatch):
    monkeypatch.setattr(engine.host, "program_path", lambda _: None)
    with pytest.raises(ClusterError, match="podman is not installed") as caught:
        Engine.detect("podman")
    assert "apt-get install podman" in caught.value.hint


def test_a_rootless_engine_is_refused_with_the_reason(monkeypatch):
    monkeypatch.setattr(engine.host, "program_path", lambda name: None if name == "sudo" else f"/usr/bin/{name}")
    monkeypatch.setattr(engine.os, "geteuid", lambda: 1000)
    with pytest.raises(ClusterError) as caught:
        Engine.detect("podman")
    assert "VRRP" in caught.value.why
    assert "bridge" in caught.value.why


def test_a_daemon_that_does_not_respond_is_an_error(monkeypatch):
    monkeypatch.setattr(engine.host, "program_path", lambda name: f"/usr/bin/{name}")
    monkeypatch.setattr(engine, "_daemon_error", lambda *_: "Cannot connect to the Docker daemon")
    with pytest.raises(ClusterError, match="docker daemon does not answer") as caught:
        Engine.detect("docker")
    assert caught.value.why == "Cannot connect to the Docker daemon"


def test_the_error_of_a_failed_program_is_its_output():
    with pytest.raises(ClusterError) as caught:
        command.run([sys.executable, "-c", "import sys; sys.exit('no such thing')"], timeout=20)
    assert caught.value.why == "no such thing"


def test_a_program_that_hangs_is_stopped():
    with pytest.raises(ClusterError, match="did not finish within 0 s"):
        command.run_unchecked([sys.executable, "-c", "import time; time.sleep(30)"], timeout=0.2)


def test_errors_name_the_program_and_its_subcommand():
    assert command.command_name(["sudo", "-n", "podman", "--runtime", "runc", "run", "--rm"]) == "podman run"
    assert command.command_name(["docker", "ps", "--all"]) == "docker ps"


def test_the_setup_report_of_a_node_is_parsed():
    report = parse_report("failed nginx.service\ncarrier 1\nkey ssh-ed25519 AAAA\n")
    assert report.host_keys == ("ssh-ed25519 AAAA",)
    assert report.failed_units == ("nginx.service",)
    assert report.links_up
    assert not parse_report("carrier 0\n").links_up
    assert not parse_report("carrier 1\ncarrier 0\n").links_up


NETWORKS = [("net", IPv4Address("10.0.0.11")), ("net-service", IPv4Address("10.0.2.11"))]


@pytest.mark.parametrize(
    ("dialect", "calls"),
    [
        (
            PODMAN,
            ["run --detach --network net:ip=10.0.0.11,mac=02:42:0a:00:00:0b,interface_name=eth0 "
             "--network net-service:ip=10.0.2.11,mac=02:42:0a:00:02:0b,interface_name=eth1 image"],
        ),
        (
            DOCKER,
            [
                "create --network net --ip 10.0.0.11 image",
                "network connect --ip 10.0.2.11 net-service n1",
                "start n1",
            ],
        ),
    ],
)  # fmt: skip
def test_a_node_is_on_all_its_networks_before_it_boots(monkeypatch, dialect, calls):
    commands = []
    monkeypatch.setattr(Engine, "run", lambda _, *args, **__: commands.append(" ".join(args)))
    Engine(dialect).run_node("n1", NETWORKS, ["image"], "")
    assert commands == calls


def test_a_node_on_one_network_needs_one_call(monkeypatch):
    commands = []
    monkeypatch.setattr(Engine, "run", lambda _, *args, **__: commands.append(" ".join(args)))
    Engine(DOCKER).run_node("n1", NETWORKS[:1], ["image"], "")
    assert commands == ["run --detach --network net --ip 10.0.0.11 --mac-address 02:42:0a:00:00:0b image"]


def test_a_network_that_disappears_during_a_listing_is_ignored(monkeypatch):
    lists = iter(["mine\ntheirs\n", "mine\n"])
    monkeypatch.setattr(Engine, "run", lambda *_, **__: next(lists))
    gone, present = (
        ProcessResult((), 125, "", "network theirs not found"),
        ProcessResult((), 0, "mine 10.0.0.0/24\n", ""),
    )
    monkeypatch.setattr(Engine, "run_unchecked", lambda _, *args, **__: gone if "theirs" in args else present)
    assert Engine(DOCKER).networks() == {"mine": ["10.0.0.0/24"]}


def test_the_error_of_a_failed_inspect_is_its_output(monkeypatch):
    monkeypatch.setattr(Engine, "run", lambda *_, **__: "mine\n")
    monkeypatch.setattr(Engine, "run_unchecked", lambda *_, **__: ProcessResult((), 125, "", "database is locked"))
    with pytest.raises(ClusterError, match="inspect failed") as caught:
        Engine(DOCKER).networks()
    assert "database is locked" in (caught.value.why or "")


def test_a_container_without_processes_is_dead(monkeypatch):
    """A container counts as dead if its process is gone, even if the engine still lists it as running.

    This happens after the host has been restored from a snapshot.
    """
    exited = subprocess.Popen(["true"])
    exited.wait()
    pids = {"live": os.getpid(), "ghost": exited.pid}
    listed = [
        {"Names": [name], "State": "running", "Labels": None, "Networks": None, "Pid": pid}
        for name, pid in pids.items()
    ]
    monkeypatch.setattr(Engine, "run", lambda *_, **__: json.dumps(listed))
    assert {container.name: container.state for container in Engine(PODMAN).containers("lab")} == {
        "live": "running",
        "ghost": DEAD,
    }
    rows = [
        {
            "Name": name,
            "State": {"Status": "running", "Pid": pid},
            "Config": {"Labels": None},
            "NetworkSettings": {"Networks": None},
        }
        for name, pid in pids.items()
    ]
    monkeypatch.setattr(Engine, "run", lambda *_, **__: "live\nghost\n")
    monkeypatch.setattr(Engine, "run_unchecked", lambda *_, **__: ProcessResult((), 0, json.dumps(rows), ""))
    states = {container.name: container.state for container in Engine(DOCKER).containers("lab")}
    assert states == {"live": "running", "ghost": DEAD}


@pytest.mark.parametrize(
    ("known", "reported", "expected"),
    [
        (7, (125, ""), ["nsenter", "--target=7"]),
        (0, (0, "8\n"), ["nsenter", "--target=8"]),
        (0, (0, "0\n"), ["podman", "exec"]),  # the container has stopped
        (0, (125, ""), ["podman", "exec"]),  # the container does not exist
    ],
)
def test_a_container_is_entered_with_nsenter_only_if_it_has_a_process(monkeypatch, known, reported, expected):
    monkeypatch.setattr(engine.host, "program_path", lambda name: f"/usr/bin/{name}")
    monkeypatch.setattr(engine.os, "geteuid", lambda: 0)
    monkeypatch.setattr(command, "run_unchecked", lambda argv, **_: ProcessResult(argv, *reported))
    assert Engine(PODMAN).enter("shop-db1", ["true"], pid=known).args[:2] == expected
