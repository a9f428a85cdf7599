"""If a share's client process dies, the share is mounted again. Services that need the share are not stopped."""

from types import SimpleNamespace

import pytest

from cluster_node.share_mounts import main

PATH, UNIT = "/srv/uploads", "srv-uploads.mount"


class Node:
    """A node with one share. `reachable` is whether a server of the share responds."""

    def __init__(self) -> None:
        self.mounted, self.reachable = True, True
        self.commands: list[str] = []

    def run(self, *args: str) -> SimpleNamespace:
        self.commands.append(" ".join(args))
        if "umount" in args:
            self.mounted = False
        if args[:2] == ("systemctl", "start"):
            self.mounted = self.reachable
        return SimpleNamespace(stdout="shop.service other.service\n" if "show" in args else "", returncode=0)


@pytest.fixture
def node(monkeypatch: pytest.MonkeyPatch) -> Node:
    fake = Node()
    monkeypatch.setattr(main, "systemctl", lambda *args: fake.run("systemctl", *args))
    monkeypatch.setattr(main, "command_output", lambda *args, **_: fake.run(*args).stdout)
    monkeypatch.setattr(main, "mount_sources", lambda: {PATH: "10.0.0.11:/uploads"} if fake.mounted else {})
    monkeypatch.setattr(main.os, "rmdir", lambda _: None)
    return fake


def test_a_dead_mount_is_replaced_without_stopping_its_unit(node: Node) -> None:
    """The dead mount is removed with `umount --lazy` instead of `systemctl stop`.

    `systemctl stop` would also stop the services with RequiresMountsFor, and would fail if the share is in use.
    """
    main.mount(PATH, UNIT, set())
    assert node.commands == [
        f"systemd-run --quiet --collect --service-type=oneshot umount --lazy {PATH}",
        f"systemctl start {UNIT}",
        f"systemctl show --property RequiredBy --value {UNIT}",
        "systemctl try-restart shop.service other.service",
    ]


def test_services_restart_once_the_share_is_back(node: Node) -> None:
    node.reachable, lost = False, set[str]()
    main.mount(PATH, UNIT, lost)
    main.mount(PATH, UNIT, lost)
    assert not any("restart" in command for command in node.commands)
    node.reachable = True
    main.mount(PATH, UNIT, lost)
    assert node.commands[-1].startswith("systemctl try-restart")
    assert not lost


def test_the_first_mount_restarts_nothing(node: Node) -> None:
    node.mounted = False
    main.mount(PATH, UNIT, set())
    assert node.commands == [f"systemctl start {UNIT}"]
