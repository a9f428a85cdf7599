"""Read the virtual IPs from a machine's keepalived configuration (keepalived.conf(5))."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from ipaddress import IPv4Network, ip_address, ip_interface
from typing import Any

from cluster_cli.operations.adopt.keepalived_blocks import Block, parse_blocks
from cluster_cli.operations.adopt.source import ReviewNote, Sourced, SourceLine

INSTANCE_KEYWORDS = frozenset(  # the topology has fields for these keywords, or `cluster` sets them
    [
        *("state", "interface", "virtual_router_id", "priority", "advert_int", "unicast_src_ip", "unicast_peer"),
        *("virtual_ipaddress", "version", "nopreempt", "garp_master_delay", "garp_master_repeat"),
        *("garp_master_refresh", "track_script"),  # each `vrrp_script` block is checked separately
    ]
)
GLOBAL_KEYWORDS = frozenset(
    [
        *("router_id", "vrrp_version", "enable_script_security", "script_user", "vrrp_garp_master_delay"),
        *("vrrp_garp_master_repeat", "vrrp_garp_master_refresh", "max_auto_priority"),
    ]
)
# Matches a script that checks whether the load balancer's process is running. `cluster` adds its own check.
PROCESS_CHECK = re.compile(r"(killall|pidof|pgrep|is-active)\b.*\b(haproxy|nginx)\b")
TRACKING_ADVICE = (
    "a virtual IP moves if the load balancer stops or does not answer; there is no field for other conditions"
)
NOTIFY_ADVICE = "use `vrrp.notify`, which runs one program for all state changes"
NUMBER_PATTERNS = {
    "virtual_router_id": re.compile(r"\d+"),
    "priority": re.compile(r"\d+"),
    "advert_int": re.compile(r"\d+\.?\d*|\.\d+"),
}
INVALID_NUMBER = "its value cannot be read as a number, so the default is used"
INVALID_ADDRESS = "it cannot be read as an IP address; add the address to `virtual_ips`"
REASONS = {
    "authentication": "VRRP version 3 has no passwords; the firewall accepts advertisements only from the nodes",
    "virtual_ipaddress_excluded": "add each address to `virtual_ips`",
    "vrrp_sync_group": "there are no sync groups; each virtual IP moves independently",
    **dict.fromkeys(("vrrp_script", "vrrp_track_process", "vrrp_track_file"), TRACKING_ADVICE),
    **dict.fromkeys(("track_process", "track_file"), TRACKING_ADVICE),
    **dict.fromkeys(("notify", "notify_master", "notify_backup", "notify_fault", "notify_stop"), NOTIFY_ADVICE),
}


@dataclass(frozen=True)
class Instance:
    """One virtual IP of a VRRP instance on a machine.

    Attributes:
        address: The virtual IP as written in the configuration, with or without a prefix length.
        extra_config: The lines that the topology has no field for. They are copied to `config`.
    """

    node: str
    address: str
    interface: str
    router_id: int
    priority: int
    interval: float
    preempt: bool
    unicast: bool
    extra_config: str
    source: SourceLine

    @property
    def ip(self) -> str:
        """Return the virtual IP without a prefix length."""
        return str(ip_interface(self.address).ip)

    @property
    def prefix(self) -> int:
        """Return the prefix length. If none is configured, keepalived uses /32 (IPv4) or /128 (IPv6)."""
        return ip_interface(self.address).network.prefixlen


def parse_instances(node: str, files: Mapping[str, str]) -> tuple[list[Instance], list[ReviewNote]]:
    """Return an `Instance` for each virtual IP, and notes on the lines that a topology cannot express."""
    result: list[Instance] = []
    notes: list[ReviewNote] = []
    for block in parse_blocks(node, files):
        kind = block.words[0]
        if kind == "vrrp_instance":
            result += parse_instance_block(node, block, notes)
        elif kind == "global_defs":
            unsupported = [line for line in block.children if line.words[0] not in GLOBAL_KEYWORDS]
            notes += [
                ReviewNote(line.source, line.words[0], "the cluster has its own `global_defs`")
                for line in unsupported
            ]
        elif kind != "include" and not is_process_check(block):
            reason = REASONS.get(kind, "add it to `vrrp.config` of the load balancer")
            notes.append(ReviewNote(block.source, " ".join(block.words[:2]), reason))
    return result, notes


def is_process_check(block: Block) -> bool:
    """Return whether a block is a `vrrp_script` that only checks that the load balancer runs."""
    return block.words[0] == "vrrp_script" and bool(PROCESS_CHECK.search(block.value("script")))


def parse_instance_block(node: str, block: Block, notes: list[ReviewNote]) -> Iterator[Instance]:
    """Yield an `Instance` for each virtual IP of a `vrrp_instance`.

    Only the first virtual IP keeps the block's `virtual_router_id`. The `router_id` of the others is 0.
    """
    extra_lines = [line for line in block.children if line.words[0] == "track_interface"]
    for line in block.children:
        if line.words[0] not in INSTANCE_KEYWORDS and line not in extra_lines:
            notes.append(
                ReviewNote(
                    line.source, line.words[0], REASONS.get(line.words[0], "the topology has no field for it")
                )
            )
    rows = [row for line in block.children if line.words[0] == "virtual_ipaddress" for row in line.children]
    notes += [ReviewNote(row.source, row.text, INVALID_ADDRESS) for row in rows if not is_address(row)]
    rows = list(filter(is_address, rows))
    notes += [
        ReviewNote(row.source, row.text, f"there is no field for `{word}`")
        for row in rows
        for word in unsupported_parameters(row)
    ]
    values = numeric_settings(block, notes)
    router_id = int(values.value("virtual_router_id", "0"))
    for index, row in enumerate(rows):
        device = dict(zip(row.words, row.words[1:], strict=False)).get("dev")
        yield Instance(
            node,
            row.words[0],
            device or block.value("interface"),
            router_id if index == 0 else 0,
            int(values.value("priority", "100")),
            float(values.value("advert_int", "1")),
            preempt=not block.has("nopreempt"),
            unicast=block.has("unicast_peer"),
            extra_config="\n".join(map(block_text, extra_lines)),
            source=row.source,
        )


def numeric_settings(block: Block, notes: list[ReviewNote]) -> Block:
    """Return a block with only its valid numeric settings. Add a review note for each invalid one."""
    lines = [line for line in block.children if line.words[0] in NUMBER_PATTERNS]
    valid = [line for line in lines if NUMBER_PATTERNS[line.words[0]].fullmatch("".join(line.words[1:2]))]
    notes += [ReviewNote(line.source, line.text, INVALID_NUMBER) for line in lines if line not in valid]
    return replace(block, children=valid)


def is_address(row: Block) -> bool:
    """Return whether a line begins with an IP address."""
    try:
        ip_interface(row.words[0])
    except ValueError:
        return False
    return True


def unsupported_parameters(row: Block) -> list[str]:
    """Return the parameters in a virtual IP's line that have no topology field."""
    return [word for word in row.words[1::2] if word not in ("dev", "brd", "broadcast")]


def block_text(block: Block) -> str:
    """Return a block as text."""
    body = "".join(f"  {line.text}\n" for line in block.children)
    return f"{block.text} {{\n{body}}}" if block.children else block.text


def common_prefix(ip: str, all_instances: Sequence[Instance]) -> int:
    """Return the prefix length for a virtual IP.

    If the machines disagree, the shortest prefix (the largest subnet) is used, so that no machine loses a route.
    """
    return min(instance.prefix for instance in all_instances if instance.ip == ip)


def virtual_ips(all_instances: Sequence[Instance], network: IPv4Network) -> list[dict[str, Any]]:
    """Return the field `virtual_ips` of a load balancer.

    The preferred node for a virtual IP is the node that has the highest VRRP priority for it.

    `network` is the subnet of the nodes. A virtual IP outside that subnet gets the field `interface`.
    """
    by_address: dict[str, list[Instance]] = {}
    for instance in all_instances:
        by_address.setdefault(instance.ip, []).append(instance)
    entries = []
    for address, group in by_address.items():
        preferred = max(group, key=lambda instance: instance.priority)
        entry: dict[str, Any] = {
            "address": Sourced(address, preferred.source),
            "prefix": common_prefix(address, all_instances),
        }
        if ip_address(address) not in network and preferred.interface:
            entry["interface"] = preferred.interface
        if preferred.preempt and len({instance.priority for instance in group}) > 1:
            entry["prefer"] = preferred.node
        if preferred.router_id:
            entry["router_id"] = preferred.router_id
        entries.append(entry | ({"config": preferred.extra_config} if preferred.extra_config else {}))
    return entries
