"""Finding the processes that still use old files after an update, and choosing the units to restart."""

import subprocess

import pytest

from cluster_node.hardening import restart_outdated
from cluster_node.hardening.restart_outdated import NEVER_RESTARTED, REPLACED_FILE


@pytest.mark.parametrize(
    ("path", "is_replaced"),
    [
        ("/usr/lib/x86_64-linux-gnu/libssl.so.3 (deleted)", True),
        ("/usr/bin/redis-check-rdb (deleted)", True),  # a cluster unit runs this binary as redis-server
        ("/usr/bin/redis-check-rdb", False),
        ("/usr/lib/systemd/systemd-journald (deleted)", True),
        ("/usr/local/bin/own-program (deleted)", False),
        ("/tmp/#1234 (deleted)", False),
    ],
)
def test_replaced_files_are_found_in_the_memory_map(path: str, is_replaced: bool) -> None:
    assert bool(REPLACED_FILE.search(f"7f00-7f01 r-xp 00000000 08:01 42   {path}\n")) == is_replaced


@pytest.mark.parametrize(
    ("unit", "restarts"),
    [
        ("ifup@eth0.service", False),  # it runs the DHCP client, so a restart would take the interface down
        ("networking.service", False),
        ("systemd-networkd.service", False),
        ("NetworkManager.service", False),
        ("wg-quick@wg0.service", False),
        ("docker.service", False),  # after a restart, containers without a restart policy would stay stopped
        ("containerd.service", False),
        ("dbus.service", False),
        ("nginx.service", True),
        ("systemd-journald.service", True),
        ("cluster-cache.service", True),
    ],
)
def test_the_network_and_containers_are_not_restarted(unit: str, restarts: bool) -> None:
    assert (NEVER_RESTARTED.match(unit) is None) == restarts


@pytest.mark.parametrize(
    ("path", "is_replaced"),
    [
        ("/usr/share/java/zookeeper.jar (deleted)", True),
        ("/usr/share/java/zookeeper.jar", False),
        ("/tmp/unpacked.jar (deleted)", False),
    ],
)
def test_replaced_java_archives_are_found_in_the_open_files(
    monkeypatch: pytest.MonkeyPatch, path: str, is_replaced: bool
) -> None:
    maps = "7f00-7f01 r-xp 00000000 08:01 42   /usr/lib/jvm/java/lib/server/libjvm.so\n"
    monkeypatch.setattr(restart_outdated, "read_text", lambda _: maps)
    monkeypatch.setattr(restart_outdated, "open_files", lambda _: ["/dev/null", path])
    assert restart_outdated.uses_replaced_code("42") == is_replaced


@pytest.mark.parametrize("code", [0, 1])
def test_only_a_failed_restart_shows_the_messages_of_systemd(tmp_path, monkeypatch, capsys, code):
    for name, script in {"systemctl": f"exit {code}", "journalctl": "echo 'a.socket: Address in use'"}.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    assert restart_outdated.restart("a.service") == (code == 0)
    assert ("a.socket: Address in use" in capsys.readouterr().out) == (code == 1)


def test_a_replaced_fuse_client_is_named_as_a_reason_to_reboot(monkeypatch, capsys):
    monkeypatch.setattr(restart_outdated, "read_text", lambda _: "0::/system.slice/srv-files.mount\n")
    assert restart_outdated.restart(restart_outdated.process_unit("42"))
    assert capsys.readouterr().out == f"srv-files.mount: {restart_outdated.NEEDS_REBOOT}\n"


def test_a_service_restarts_after_those_that_it_needs(monkeypatch):
    after = {"cluster-nfs.service": "glusterd.service network.target", "glusterd.service": "network.target"}
    monkeypatch.setattr(
        restart_outdated, "run", lambda *args: subprocess.CompletedProcess(args, 0, after[args[-1]])
    )
    order = restart_outdated.in_boot_order([*after, "logins"])
    assert sorted(order) == sorted([*after, "logins"])
    assert order.index("glusterd.service") < order.index("cluster-nfs.service")
