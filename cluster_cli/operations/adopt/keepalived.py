"""Virtual IPs of keepalived on one machine (keepalived.conf(5))."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from ipaddress import IPv4Network, ip_address, ip_interface
from typing import Any

from cluster_cli.operations.adopt.keepalived_blocks import Block, blocks
from cluster_cli.operations.adopt.source import From, Left, SourceLine

INSTANCE = frozenset(  # expressed by the topology, or set by the cluster
    [
        *("state", "interface", "virtual_router_id", "priority", "advert_int", "unicast_src_ip", "unicast_peer"),
        *("virtual_ipaddress", "version", "nopreempt", "garp_master_delay", "garp_master_repeat"),
        *("garp_master_refresh", "track_script"),  # each `vrrp_script` block is checked separately
    ]
)
GLOBAL = frozenset(
    [
        *("router_id", "vrrp_version", "enable_script_security", "script_user", "vrrp_garp_master_delay"),
        *("vrrp_garp_master_repeat", "vrrp_garp_master_refresh", "max_auto_priority"),
    ]
)
# matches a process check that the cluster also makes
RUNS = re.compile(r"(killall|pidof|pgrep|is-active)\b.*\b(haproxy|nginx)\b")
CONDITION = (
    "a virtual IP moves if the load balancer stops or does not answer; there is no field for other conditions"
)
NOTIFY = "use `vrrp.notify`, one program for all changes"
NUMBERS = {
    "virtual_router_id": re.compile(r"\d+"),
    "priority": re.compile(r"\d+"),
    "advert_int": re.compile(r"\d+\.?\d*|\.\d+"),
}
NO_NUMBER = "its value cannot be read as a number, so the default is used"
NO_ADDRESS = "it cannot be read as an IP address; add the address to `virtual_ips`"
REASONS = {
    "authentication": "VRRP version 3 has no passwords; the firewall accepts advertisements only from the nodes",
    "virtual_ipaddress_excluded": "add each address to `virtual_ips`",
    "vrrp_sync_group": "each virtual IP moves on its own",
    **dict.fromkeys(("vrrp_script", "vrrp_track_process", "vrrp_track_file"), CONDITION),
    **dict.fromkeys(("track_process", "track_file"), CONDITION),
    **dict.fromkeys(("notify", "notify_master", "notify_backup", "notify_fault", "notify_stop"), NOTIFY),
}


@dataclass(frozen=True)
class Instance:
    """One virtual IP of a VRRP instance on a machine.

    Attributes:
        address: The virtual IP as it is written, with or without a prefix length.
        own: The lines that the topology has no field for. They are copied to `config`.
    """

    node: str
    address: str
    interface: str
    router_id: int
    priority: int
    interval: float
    preempt: bool
    unicast: bool
    own: str
    source: SourceLine

    @property
    def ip(self) -> str:
        """Return the virtual IP without a prefix length."""
        return str(ip_interface(self.address).ip)

    @property
    def prefix(self) -> int:
        """Return the prefix length. Without one, keepalived uses that of a single address."""
        return ip_interface(self.address).network.prefixlen


def instances(node: str, files: Mapping[str, str]) -> tuple[list[Instance], list[Left]]:
    """Return an entry for each virtual IP, and the lines that a topology cannot express."""
    found: list[Instance] = []
    left: list[Left] = []
    for block in blocks(node, files):
        kind = block.words[0]
        if kind == "vrrp_instance":
            found += of_instance(node, block, left)
        elif kind == "global_defs":
            rows = [each for each in block.inner if each.words[0] not in GLOBAL]
            left += [Left(each.source, each.words[0], "the cluster has its own `global_defs`") for each in rows]
        elif kind != "include" and not is_usual_check(block):
            why = REASONS.get(kind, "add it to `vrrp.config` of the load balancer")
            left.append(Left(block.source, " ".join(block.words[:2]), why))
    return found, left


def is_usual_check(block: Block) -> bool:
    """Return whether a script only tests that the load balancer runs."""
    return block.words[0] == "vrrp_script" and bool(RUNS.search(block.value("script")))


def of_instance(node: str, block: Block, left: list[Left]) -> Iterator[Instance]:
    """Yield the virtual IPs of a VRRP instance. Each gets its own instance; only the first keeps the VRID."""
    own = [each for each in block.inner if each.words[0] == "track_interface"]
    for each in block.inner:
        if each.words[0] not in INSTANCE and each not in own:
            left.append(
                Left(each.source, each.words[0], REASONS.get(each.words[0], "the topology has no field for it"))
            )
    rows = [row for each in block.inner if each.words[0] == "virtual_ipaddress" for row in each.inner]
    left += [Left(row.source, row.text, NO_ADDRESS) for row in rows if not is_address(row)]
    rows = list(filter(is_address, rows))
    left += [Left(row.source, row.text, f"there is no field for `{word}`") for row in rows for word in others(row)]
    values = numbers(block, left)
    router_id = int(values.value("virtual_router_id", "0"))
    for number, row in enumerate(rows):
        device = dict(zip(row.words, row.words[1:], strict=False)).get("dev")
        yield Instance(
            node,
            row.words[0],
            device or block.value("interface"),
            router_id if number == 0 else 0,
            int(values.value("priority", "100")),
            float(values.value("advert_int", "1")),
            preempt=not block.has("nopreempt"),
            unicast=block.has("unicast_peer"),
            own="\n".join(map(written, own)),
            source=row.source,
        )


def numbers(block: Block, left: list[Left]) -> Block:
    """Return a block with only its valid numeric settings. Add the invalid ones to `left`."""
    rows = [each for each in block.inner if each.words[0] in NUMBERS]
    valid = [each for each in rows if NUMBERS[each.words[0]].fullmatch("".join(each.words[1:2]))]
    left += [Left(each.source, each.text, NO_NUMBER) for each in rows if each not in valid]
    return replace(block, inner=valid)


def is_address(row: Block) -> bool:
    """Return whether a line begins with an IP address."""
    try:
        ip_interface(row.words[0])
    except ValueError:
        return False
    return True


def others(row: Block) -> list[str]:
    """Return the parameters of a virtual IP that have no field."""
    return [word for word in row.words[1::2] if word not in ("dev", "brd", "broadcast")]


def written(block: Block) -> str:
    """Return a block as text."""
    inner = "".join(f"  {each.text}\n" for each in block.inner)
    return f"{block.text} {{\n{inner}}}" if block.inner else block.text


def common_prefix(ip: str, found: Sequence[Instance]) -> int:
    """Return the shortest prefix length of a virtual IP on any machine, so that no machine loses a route."""
    return min(each.prefix for each in found if each.ip == ip)


def virtual_ips(found: Sequence[Instance], network: IPv4Network) -> list[dict[str, Any]]:
    """Return the virtual IPs of machines that share them. The node with the highest priority is preferred.

    `network` is the subnet of the nodes. A virtual IP outside of it gets the field `interface`.
    """
    by_address: dict[str, list[Instance]] = {}
    for each in found:
        by_address.setdefault(each.ip, []).append(each)
    rows = []
    for address, sharing in by_address.items():
        first = max(sharing, key=lambda each: each.priority)
        row: dict[str, Any] = {"address": From(address, first.source), "prefix": common_prefix(address, found)}
        if ip_address(address) not in network and first.interface:
            row["interface"] = first.interface
        if first.preempt and len({each.priority for each in sharing}) > 1:
            row["prefer"] = first.node
        if first.router_id:
            row["router_id"] = first.router_id
        rows.append(row | ({"config": first.own} if first.own else {}))
    return rows
