"""Existing machines with unusual settings.

The tests check that `cluster` works with host names that contain domains and capital letters, with a custom SSH
port, with a dot in the user name, and with IPv6.
"""

import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import pytest

from tests.figures import report_outage

from .support import machines
from .support.client import get
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills
from .support.faults import measure_outages
from .support.machines import Machines

pytestmark = only_in_drills
IPV6 = "fd89:167::/64"
VIPS = ("10.89.167.100", "fd89:167::100")
TOPOLOGY = """
name: names-e2e
network: {{subnet: 10.89.167.0/24, ipv6_subnet: "fd89:167::/64"}}
ssh: {{user: jane.doe, key: {key}}}
firewall: {{operators: [10.89.167.1/32, "fd89:167::1/128"]}}
nodes:
  lb1.dc1.example.com:
    address: 10.89.167.11
    ipv6_address: "fd89:167::11"
    ssh: {{host: "fd89:167::11", port: 2222}}
  02-lb: {{address: 10.89.167.12, ipv6_address: "fd89:167::12", ssh: {{host: "fd89:167::12"}}}}
load_balancers:
  edge:
    nodes: [lb1.dc1.example.com, 02-lb]
    vrrp: {{notify: /usr/local/bin/move-address}}
    virtual_ips:
      - {{address: 10.89.167.100, prefer: 02-lb}}
      - {{address: "fd89:167::100", prefer: 02-lb}}
    frontends: {{shop: {{bind: 80, backend: shop}}}}
    backends: {{shop: {{nodes: [lb1.dc1.example.com, 02-lb], port: 8080}}}}
web: {{shop: {{nodes: [lb1.dc1.example.com, 02-lb], port: 8080}}}}
"""
NAMES = {"lb1": ("LB1", "lb1.dc1.example.com LB1"), "lb2": ("02-lb", "02-lb")}
PREPARE = """set -e
useradd --create-home --shell /bin/bash jane.doe
echo 'jane.doe ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/90-jane
cp -r /home/admin/.ssh /home/jane.doe/; chown -R jane.doe: /home/jane.doe/.ssh
hostname NAME; echo NAME > /etc/hostname; sed -i 's/^127.0.1.1.*/127.0.1.1 FULL/' /etc/hosts
"""
CHANGE_SSH_PORT = "echo Port 2222 > /etc/ssh/sshd_config.d/10-port.conf; systemctl restart ssh"
INSTALL_NOTIFY = """cat > /usr/local/bin/move-address <<'END'
#!/bin/sh
logger -t moved "$*"
LAST
END
chmod 755 /usr/local/bin/move-address"""
LIST_CALLS = "journalctl -t moved --output cat"
# Makes the IPv4 addresses of the nodes unreachable from the control machine. SSH still works, over IPv6.
BLOCK_IPV4 = (
    "nft 'table ip outside { chain closed { type filter hook input priority -300; ip saddr 10.89.167.1 drop; }; }'"
)


@dataclass(frozen=True)
class Site:
    """Two machines, and their cluster's directory. `before` has lb1's short and full host name before `up`."""

    machines: Machines
    folder: Path
    before: str

    def run(self, machine: str, command: str) -> str:
        """Return the output of a command on a machine."""
        return run(self.machines, machine, command)

    def holds_vips(self, machine: str) -> bool:
        """Return whether a machine has both virtual IPs."""
        output = self.run(machine, "ip -o address")
        return all(vip in output for vip in VIPS)


def run(hosts: Machines, machine: str, command: str) -> str:
    """Return the output of a command on a machine."""
    done = hosts.run(machine, command)
    assert done.returncode == 0, done
    return str(done.stdout).strip()


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    """Run the machines, and apply the topology."""
    folder = tmp_path_factory.mktemp("names")
    releases = dict.fromkeys(NAMES, "bookworm")
    with machines.running("names-e2e", "10.89.167.0/24", releases, folder, IPV6) as hosts:
        for machine, (name, full_name) in NAMES.items():
            run(hosts, machine, PREPARE.replace("NAME", name).replace("FULL", full_name))
            run(hosts, machine, INSTALL_NOTIFY.replace("LAST", "exit 0"))
        run(hosts, "lb1", CHANGE_SSH_PORT)
        before = run(hosts, "lb1", "hostname; hostname -f")
        (folder / "topology.yml").write_text(TOPOLOGY.format(key=hosts.key))
        done = cluster("up", folder)
        assert done.code == 0, done
        yield Site(hosts, folder, before)


def test_machine_keeps_its_name_and_domain(site: Site) -> None:
    assert site.run("lb1", "hostname; hostname -f") == site.before


def test_verify_works_without_access_to_the_cluster_network(site: Site) -> None:
    for machine in NAMES:
        site.run(machine, BLOCK_IPV4)
    try:
        done = cluster("verify", site.folder)
    finally:
        for machine in NAMES:
            site.run(machine, "nft delete table ip outside")
    assert done.code == 0, done


def test_the_notify_program_is_called_on_each_state_change(site: Site) -> None:
    assert [get(vip)[0] for vip in VIPS] == [200, 200]
    site.run("lb2", "systemctl stop haproxy")
    wait_for(
        "lb1 to take over both virtual IPs",
        lambda: site.holds_vips("lb1") and [get(vip)[0] for vip in VIPS] == [200, 200],
        10,
    )
    expected = {"INSTANCE edge-vip1 MASTER 100", "INSTANCE edge-vip2 MASTER 100"}
    wait_for(
        "the notify program on lb1 to be called with MASTER for both virtual IPs",
        lambda: expected <= set(site.run("lb1", LIST_CALLS).splitlines()),
        5,
    )
    wait_for(
        "the notify program on lb2 to be called with FAULT", lambda: " FAULT " in site.run("lb2", LIST_CALLS), 5
    )
    site.run("lb2", "systemctl start haproxy")
    wait_for("lb2 to hold the virtual IPs again", lambda: site.holds_vips("lb2"), 60)


def test_both_addresses_fail_over_despite_a_broken_notify_program(site: Site) -> None:
    """The notify program hangs for one virtual IP, and fails for the other. Both IPs must still fail over.

    This test kills lb2, so it must be the last test.
    """
    site.run("lb1", INSTALL_NOTIFY.replace("LAST", '[ "$2" = edge-vip2 ] || sleep 300; exit 1'))
    start = int(time.time())
    gaps = measure_outages(VIPS, lambda: site.machines.kill("lb2"))
    report_outage("holder of an IPv4 and an IPv6 address killed: outage", max(gaps), aim=1)
    assert site.holds_vips("lb1")
    count_calls = f"{LIST_CALLS} --since=@{start} | grep -c 'edge-vip2 MASTER' || true"
    wait_for(
        "the failing notify program to be called again for edge-vip2",
        lambda: int(site.run("lb1", count_calls)) > 1,
        10,
    )
