"""Sites whose nodes this machine can reach only through a runner.

The runners and the nodes of a site share a network, so that no packet for a node leaves by the default gateway.
Each node has a routing rule that forbids TCP to this machine. So a connection from here never comes about.
"""

import ssl
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import cluster_node

from . import machines
from .machines import Machines

RELEASE = "trixie"
QUEUE = 7  # the netfilter queue of `far_away`
# The runners install Python packages from the same index as this machine, so they trust the same authorities.
TRUST_INDEX = (
    r"cat > /etc/pip-authorities.pem; printf '[global]\ncert = /etc/pip-authorities.pem\n' >/etc/pip.conf"
)


@dataclass(frozen=True)
class Site:
    """Running machines, of which some are runners and the others are nodes."""

    machines: Machines
    runners: tuple[str, ...]

    def topology(self) -> dict[str, object]:
        """Return a topology with the site's name, network, SSH settings, nodes and runners."""
        entries = {name: {"address": address} for name, address in self.machines.addresses.items()}
        return self.machines.topology() | {
            "nodes": {name: entry for name, entry in entries.items() if name not in self.runners},
            "runners": {name: entries[name] for name in self.runners},
        }


def up(name: str, subnet: str, folder: Path, nodes: Sequence[str], runners: Sequence[str] = ("run1",)) -> Site:
    """Start newly installed machines. `machines.down(name)` removes them."""
    hosts = machines.up(name, subnet, dict.fromkeys([*nodes, *runners], RELEASE), folder)
    site = Site(hosts, tuple(runners))
    set_barrier(site, "add")
    authorities = Path(ssl.get_default_verify_paths().cafile or "/etc/ssl/certs/ca-certificates.crt").read_text()
    for runner in runners:
        done = hosts.engine.enter(f"{name}-{runner}", ["sh", "-c", TRUST_INDEX], stdin=authorities, timeout=30)
        assert done.returncode == 0, done
    return site


@contextmanager
def running(
    name: str, subnet: str, folder: Path, nodes: Sequence[str], runners: Sequence[str] = ("run1",)
) -> Iterator[Site]:
    """Run a site, and remove it at the end."""
    try:
        yield up(name, subnet, folder, nodes, runners)
    finally:
        machines.down(name)


def set_barrier(site: Site, action: str) -> None:
    """Add or delete the rule with which the nodes forbid TCP to this machine."""
    hosts = site.machines
    for node in set(hosts.addresses) - set(site.runners):
        done = hosts.run(node, f"ip rule {action} to {hosts.subnet[1]} ipproto tcp prohibit")
        assert done.returncode == 0, done


@contextmanager
def direct_access(site: Site) -> Iterator[None]:
    """Let this machine reach the nodes during the block."""
    set_barrier(site, "delete")
    try:
        yield
    finally:
        set_barrier(site, "add")


@contextmanager
def far_away(site: Site, machine: str, round_trip_ms: int) -> Iterator[None]:
    """Delay the TCP packets between this machine and one of the site's, by half of the round trip each way."""
    hosts, here = site.machines, site.machines.subnet[1]
    hosts.engine.run("cp", str(Path(cluster_node.__file__).parent), f"{hosts.name}-{machine}:/run/")
    queue = f"--protocol tcp --jump NFQUEUE --queue-num {QUEUE}"
    rules = (f"PREROUTING --source {here} {queue}", f"OUTPUT --destination {here} {queue}")
    program = f"python3 -c 'from cluster_node.distance.main import main; main()' {QUEUE} {round_trip_ms / 2}"
    commands = (
        machines.install_command("iptables"),
        f"systemd-run --unit=far-away --working-directory=/run --nice=-10 {program} && sleep 1",
        *(f"iptables -t raw -A {rule}" for rule in rules),
    )
    try:
        assert (done := hosts.run(machine, " && ".join(commands))).returncode == 0, done
        yield
    finally:
        hosts.run(machine, "".join(f"iptables -t raw -D {rule}; " for rule in rules) + "systemctl stop far-away")
