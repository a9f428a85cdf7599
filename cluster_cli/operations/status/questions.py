"""The shell commands for the status of each node."""

from collections.abc import Iterable, Sequence

from cluster_cli.contract.host import Host
from cluster_cli.contract.status import Status
from cluster_cli.nodes.lock.current_run import QUESTION as AT_WORK
from cluster_cli.services import SERVICES
from cluster_cli.topology.model import Topology

SYSTEM = (
    "cut -d' ' -f1 /proc/loadavg; cut -d' ' -f1 /proc/uptime; df --output=pcent / | tail -1; "
    "if [ -e /run/reboot-required ]; then echo reboot; fi"
)
FILTERS = "if nft list chain inet cluster input >/dev/null; then systemctl is-active {}; else echo flushed; fi"
# With a full disk or an expired certificate, a log receiver's unit stays active although rsyslog does not run.
RECEIVES = (
    "if systemctl -q is-active {0} && ! pgrep -x -u {0} rsyslogd >/dev/null; then "
    "[ -e /run/{0}/expired ] && echo paused || echo full; else systemctl is-active {0}; fi"
)
STATES = {
    "cluster-firewall": FILTERS,  # its unit is active even if the rules were flushed
    "cluster-log-receiver": RECEIVES,
}


def questions(topology: Topology, host: Host) -> dict[str, str]:
    """Return the commands for one node, by name."""
    commands = {
        "system": SYSTEM,
        "units": unit_states(host.units),
        "failed": "systemctl list-units --failed --no-legend --plain | cut -d' ' -f1",
        "at_work": AT_WORK,
    }
    return commands | questions_of((part for service in SERVICES for part in service.status), topology, host)


def questions_of(parts: Iterable[Status], topology: Topology, host: Host) -> dict[str, str]:
    """Return the commands of some parts of the status for one node, by name."""
    return {name: command for part in parts for name, command in part.questions(topology, host).items()}


def unit_states(units: Sequence[str]) -> str:
    """Return a command that prints each unit with its state. One call of systemctl asks for all ordinary units."""
    ordinary = [unit for unit in units if unit not in STATES]
    first = f"set -- $(systemctl is-active {' '.join(ordinary)})" if ordinary else "true"
    states = {unit: f"${{{number}}}" for number, unit in enumerate(ordinary, 1)}
    states |= {unit: f"$({STATES[unit].format(unit)})" for unit in units if unit in STATES}
    return "; ".join([first, *(f"echo {unit} {states[unit]}" for unit in units)])
