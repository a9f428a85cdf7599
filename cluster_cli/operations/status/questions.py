"""Build the shell commands that query each node's status."""

from collections.abc import Iterable, Sequence
from typing import Any

from cluster_cli.contract.host import Host
from cluster_cli.contract.status import Status
from cluster_cli.nodes.lock.current_run import LOCK_QUERY as AT_WORK
from cluster_cli.services import SERVICES
from cluster_cli.topology.model import Topology

SYSTEM_QUERY = (
    "cut -d' ' -f1 /proc/loadavg; cut -d' ' -f1 /proc/uptime; df --output=pcent / | tail -1; "
    "if [ -e /run/reboot-required ]; then echo reboot; fi"
)
FIREWALL_STATE_QUERY = (
    "if nft list chain inet cluster input >/dev/null; then systemctl is-active {}; else echo flushed; fi"
)
# With a full disk or an expired certificate, a log receiver's unit stays active although rsyslog does not run.
# The query therefore also checks for the rsyslogd process.
LOG_RECEIVER_STATE_QUERY = (
    "if systemctl -q is-active {0} && ! pgrep -x -u {0} rsyslogd >/dev/null; then "
    "[ -e /run/{0}/expired ] && echo paused || echo full; else systemctl is-active {0}; fi"
)
LEDGER = "/var/lib/cluster/ledger.json"  # lists the units that `cluster` started, and the files that it wrote
# For these units, `systemctl is-active` alone does not show whether the service is healthy.
SPECIAL_STATE_QUERIES = {
    "cluster-firewall": FIREWALL_STATE_QUERY,  # its unit is active even if the rules were flushed
    "cluster-log-receiver": LOG_RECEIVER_STATE_QUERY,
}


def node_queries(topology: Topology, host: Host) -> dict[str, str]:
    """Return all status commands for one node, by query name."""
    commands = {
        "system": SYSTEM_QUERY,
        "units": f"{unit_states_query(host.units)}; {pending_units_query(host.units)}",
        "failed": "systemctl list-units --failed --no-legend --plain | cut -d' ' -f1",
        "at_work": AT_WORK,
    }
    return commands | part_queries((part for service in SERVICES for part in service.status), topology, host)


def part_queries(parts: Iterable[Status[Any]], topology: Topology, host: Host) -> dict[str, str]:
    """Return the commands that these parts of the status document need from one node, by query name."""
    return {name: command for part in parts for name, command in part.queries(topology, host).items()}


def unit_states_query(units: Sequence[str]) -> str:
    """Return a command that prints each unit with its state. One systemctl call covers all ordinary units."""
    ordinary = [unit for unit in units if unit not in SPECIAL_STATE_QUERIES]
    first_command = f"set -- $(systemctl is-active {' '.join(ordinary)})" if ordinary else "true"
    states = {unit: f"${{{number}}}" for number, unit in enumerate(ordinary, 1)}
    states |= {
        unit: f"$({SPECIAL_STATE_QUERIES[unit].format(unit)})" for unit in units if unit in SPECIAL_STATE_QUERIES
    }
    return "; ".join([first_command, *(f"echo {unit} {states[unit]}" for unit in units)])


def pending_units_query(units: Sequence[str]) -> str:
    """Return a command that prints "UNIT not applied" for each unit that no run has set up on the node yet.

    Such a unit does not start at boot, and the node's ledger names neither the unit nor a file of it. A node
    without a ledger was never set up, or has lost its disk, so all its units count as required.
    """
    in_ledger = f'grep -qE "[\\"/]$unit([.]service)?([.]d/|\\")" {LEDGER}'
    is_enabled = '[ "$(systemctl is-enabled $unit 2>/dev/null)" = enabled ]'
    loop = f"for unit in {' '.join(units)}; do {in_ledger} || {is_enabled} || echo $unit not applied; done"
    return f"if [ -s {LEDGER} ]; then {loop}; fi"
