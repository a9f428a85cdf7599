"""Collect metrics of systemd units, the clock and virtual IPs."""

import json
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from cluster_node.base.commands import command_output
from cluster_node.base.metrics import Sample

TIMEOUT = 5  # time limit for each command


def unit_rows(expected: Sequence[Mapping[str, Any]]) -> Iterator[Sample]:
    """Yield whether each expected unit is active, and a row for every failed unit on the node.

    The function asks systemctl for all units, because that is faster than asking for a few units by name.
    """
    lines = command_output("systemctl", "list-units", "--all", "--full", "--no-legend", "--plain", seconds=TIMEOUT)
    states = {row[0].removesuffix(".service"): row[2] for row in map(str.split, lines.splitlines())}
    for unit in expected if states else ():
        labels = {"unit": unit["name"], "balances": "yes" if unit["balances"] else "no"}
        yield "unit_active", labels, int(states.get(unit["name"]) in ("active", "reloading"))
    for name in (name for name, state in states.items() if state == "failed"):
        yield "unit_failed", {"unit": name}, 1


def clock_rows(_: bool) -> Iterator[Sample]:
    """Yield the state of the clock (chronyc(1), `tracking`).

    If chronyd does not respond, the clock counts as not synchronised.
    """
    row = command_output("chronyc", "-n", "-c", "tracking", seconds=TIMEOUT).strip().split(",")
    responded = len(row) >= 14
    yield "clock_synchronised", {}, int(responded and row[13] not in ("Not synchronised", "3"))
    if responded:
        yield "clock_offset_seconds", {}, row[4]
        yield "clock_stratum", {}, row[2]


def virtual_ip_rows(addresses: Sequence[str]) -> Iterator[Sample]:
    """For each address, yield whether it is currently assigned to this node."""
    try:
        links = json.loads(command_output("ip", "-j", "addr", "show", seconds=TIMEOUT) or "[]")
    except ValueError:
        return
    assigned = {info.get("local") for link in links for info in link.get("addr_info", ())}
    for address in addresses if links else ():
        yield "virtual_ip_held", {"address": address}, int(address in assigned)
