"""An existing machine keeps its time sources, its zone and its locale, unless the topology names others."""

from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml

from .support import machines
from .support.command import cluster, wait_for
from .support.machines import Machines, install_command

SUBNET = "10.89.218.0/24"
# All are addresses of the machine `source`, which is no node.
TIMESYNCD, DHCP, NTPSEC, CHRONY = (SUBNET.replace("0/24", str(number)) for number in range(201, 205))
NODES = ("timesyncd", "ntpsec", "chrony")
# The packages' own configurations name public pools, so their services are masked until these are replaced.
SETUP = {
    "source": f"""systemctl mask -q chrony; {install_command("chrony")}
        for address in {TIMESYNCD} {DHCP} {NTPSEC} {CHRONY}; do ip address add $address/24 dev eth0; done
        chronyd -x 'local stratum 3' 'allow {SUBNET}'""",
    "timesyncd": f"""sed -i 's/^# *de_DE.UTF-8/de_DE.UTF-8/' /etc/locale.gen; locale-gen
        update-locale LANG=de_DE.UTF-8; ln -sf /usr/share/zoneinfo/Europe/Berlin /etc/localtime
        mkdir -p /etc/systemd/timesyncd.conf.d /run/systemd/netif/links
        printf '[Time]\\nNTP={TIMESYNCD}\\n' >/etc/systemd/timesyncd.conf.d/site.conf
        echo NTP={DHCP} >/run/systemd/netif/links/2""",
    "ntpsec": f"""systemctl mask -q ntpsec; {install_command("ntpsec")}
        echo 'server {NTPSEC}' >/etc/ntpsec/ntp.conf; systemctl unmask -q ntpsec""",
    "chrony": f"""systemctl mask -q chrony; {install_command("chrony")}
        echo 'server {CHRONY} iburst' >/etc/chrony/sources.d/site.sources
        sed -i 's/^pool /#&/' /etc/chrony/chrony.conf; systemctl unmask -q chrony""",
}
OWN_SOURCES = {"timesyncd": {TIMESYNCD, DHCP}, "ntpsec": {NTPSEC}, "chrony": {CHRONY}}
SETTINGS = "readlink /etc/localtime; grep -h ^LANG= /etc/default/locale"


@pytest.fixture(scope="module")
def hosts(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Machines]:
    with machines.running(
        "time-e2e", SUBNET, dict.fromkeys(SETUP, "trixie"), tmp_path_factory.mktemp("key")
    ) as up:
        for name, command in SETUP.items():
            done = up.run(name, f"set -e; {command}")
            assert done.returncode == 0, done
        yield up


def apply(hosts: Machines, folder: Path, system: dict[str, str], *options: str, **time: list[str]) -> int:
    """Make all nodes time servers, and return the number of changes."""
    nodes = {name: {"address": hosts.addresses[name]} for name in NODES}
    sections = {"nodes": nodes, "system": system, "time": {"servers": list(NODES), **time}}
    (folder / "topology.yml").write_text(yaml.safe_dump(hosts.topology() | sections))
    done = cluster("up", folder, "--only", "base", "--only", "ntp", "-o", "json", *options, timeout=900)
    assert done.code == 0, done
    return int(done.json["changed"])


def expect_sources(hosts: Machines, expected: dict[str, set[str]]) -> None:
    """Wait until each node has exactly these outside sources, and all of them have answered."""
    for name, addresses in expected.items():

        def has_them(name: str = name, addresses: set[str] = addresses) -> bool:
            rows = [line.split(",") for line in hosts.run(name, "chronyc -c -n sources -a").stdout.split()]
            return {row[2]: row[5] != "0" for row in rows if row[0] == "^"} == dict.fromkeys(addresses, True)

        wait_for(f"{name} to follow {addresses}", has_them, 90, every=1)


def test_machines_keep_what_the_topology_does_not_name(hosts: Machines, tmp_path: Path) -> None:
    german = hosts.run("timesyncd", SETTINGS).stdout.split()
    assert german == ["/usr/share/zoneinfo/Europe/Berlin", "LANG=de_DE.UTF-8"]
    apply(hosts, tmp_path, {})
    expect_sources(hosts, OWN_SOURCES)
    assert hosts.run("timesyncd", SETTINGS).stdout.split() == german
    assert apply(hosts, tmp_path, {}, "--no-verify") == 0

    apply(hosts, tmp_path, {"timezone": "Asia/Tokyo"}, "--no-verify", upstream=[])
    expect_sources(hosts, {name: set() for name in NODES})
    assert hosts.run("timesyncd", SETTINGS).stdout.split() == ["/usr/share/zoneinfo/Asia/Tokyo", german[1]]

    apply(hosts, tmp_path, {})
    expect_sources(hosts, OWN_SOURCES)
