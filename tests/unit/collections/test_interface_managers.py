"""The programs that manage network interfaces."""

from pathlib import Path

import pytest

from cluster_cli.collections.ansible_collections.cluster.core.plugins.module_utils import interface_managers

FILE = """\
# The loopback
auto lo eno1
iface lo inet loopback

allow-hotplug eno2 eno3
iface eno1 inet static
    address 10.0.0.11/24
    up ip route add 10.9.0.0/16 via 10.0.0.1
iface eno1 inet6 auto

# the other one
iface eno2 inet dhcp
    hostname x
mapping eno1
    script /bin/true
iface eno3 inet manual
"""


def test_ifupdown_interfaces_are_found() -> None:
    assert interface_managers.configured_interfaces(FILE) == {"eno1", "eno2", "eno3"}
    assert interface_managers.configured_interfaces("iface eno1:0 inet static") == {"eno1"}


def test_other_interfaces_are_not_changed() -> None:
    assert interface_managers.remove_interfaces(FILE, ["eno9"]) == FILE


def test_all_lines_of_an_interface_are_removed() -> None:
    assert interface_managers.remove_interfaces(FILE, ["eno1", "eno2"]) == (
        "# The loopback\nauto lo\niface lo inet loopback\n\nallow-hotplug eno3\niface eno3 inet manual\n"
    )


def test_included_files_are_found(tmp_path: Path) -> None:
    (tmp_path / "interfaces.d").mkdir()
    main, included = tmp_path / "interfaces", tmp_path / "interfaces.d" / "eno1"
    main.write_text(f"source {tmp_path}/interfaces.d/*\nsource-directory interfaces.d\n")
    included.write_text("iface eno1 inet dhcp\n")
    assert interface_managers.ifupdown_files(str(main)) == [str(main), str(included)]
    assert interface_managers.ifupdown_files(str(tmp_path / "none")) == []


@pytest.mark.parametrize(
    ("text", "found"),
    [
        ("network:\n  ethernets:\n    eno1:\n      dhcp4: true\n", {"eno1": "netplan"}),
        ("network:\n  renderer: networkd\n", {}),
    ],
)
def test_netplan_interfaces_are_found(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, text: str, found: dict[str, str]
) -> None:
    (tmp_path / "50-cloud-init.yaml").write_text(text)
    monkeypatch.setattr(interface_managers, "NETPLAN", str(tmp_path))
    assert interface_managers.managed_by_netplan(["eno1", "eno2"]) == found


def test_network_manager_interfaces_are_found(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(interface_managers, "run", lambda *_: "eno1:connected\neno2:unmanaged\nlo:unmanaged\n")
    assert interface_managers.managed_by_network_manager(["eno1", "eno2"]) == {"eno1": "NetworkManager"}
