"""Metrics of systemd, of the clock and of virtual IPs."""

import json
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from cluster_node.base.commands import output
from cluster_node.node_exporter.metrics import Row

SECONDS = 5  # time limit of a command


def units(wanted: Sequence[Mapping[str, Any]]) -> Iterator[Row]:
    """Yield whether each wanted unit is active, and a row for every failed unit on the node.

    All units are listed, because that is faster than querying a few.
    """
    lines = output("systemctl", "list-units", "--all", "--full", "--no-legend", "--plain", seconds=SECONDS)
    states = {row[0].removesuffix(".service"): row[2] for row in map(str.split, lines.splitlines())}
    for unit in wanted if states else ():
        labels = {"unit": unit["name"], "balances": "yes" if unit["balances"] else "no"}
        yield "unit_active", labels, int(states.get(unit["name"]) == "active")
    for name in (name for name, state in states.items() if state == "failed"):
        yield "unit_failed", {"unit": name}, 1


def clock(_: bool) -> Iterator[Row]:
    """Yield the state of the clock (chronyc(1), `tracking`). No answer counts as not synchronised."""
    row = output("chronyc", "-n", "-c", "tracking", seconds=SECONDS).strip().split(",")
    answered = len(row) >= 14
    yield "clock_synchronised", {}, int(answered and row[13] not in ("Not synchronised", "3"))
    if answered:
        yield "clock_offset_seconds", {}, row[4]
        yield "clock_stratum", {}, row[2]


def virtual_ips(addresses: Sequence[str]) -> Iterator[Row]:
    """Yield which of the addresses the node holds."""
    try:
        links = json.loads(output("ip", "-j", "addr", "show", seconds=SECONDS) or "[]")
    except ValueError:
        return
    held = {each.get("local") for link in links for each in link.get("addr_info", ())}
    for address in addresses if links else ():
        yield "virtual_ip_held", {"address": address}, int(address in held)
