"""Keep the routes and packet rules of the built-in pod network."""

import json
from contextlib import suppress
from ipaddress import IPv4Network
from pathlib import Path

from cluster_node.base.errors import RefusedError
from cluster_node.kubernetes.tools import Settings, attempt, digest, own_address, run

PROTOCOL, TABLE = "173", "cluster_pods"  # mark what belongs to the pod network
# The nodes forward packets, so a neighbour could use them to reach pods and Services behind the firewall.
# What a node sends to another node's pods therefore gets an address from the pods' range, too.
RULES = """table ip {table}
delete table ip {table}
table ip {table} {{
  chain guard {{
    type filter hook prerouting priority mangle
    ip daddr {{ {pods}, {services} }} ip saddr != {pods} ct state new drop comment "{mark}"
  }}
  chain across {{
    type nat hook postrouting priority srcnat - 10
    ip saddr != {pods} ip daddr {pods} ip daddr != {own} snat to {gateway}
  }}
  chain outward {{
    type nat hook postrouting priority srcnat + 10
    ip saddr {own} ip daddr != {pods} masquerade
  }}
}}
"""


def wanted_routes(settings: Settings) -> dict[str, list[str]]:
    """Return the arguments of each route. Packets for a pod or Service that is gone must not reach the gateway."""
    links = json.loads(run("ip", "-json", "address", "show", "to", own_address(settings)))
    if not (devices := [row["ifname"] for row in links if "ifname" in row]):
        raise RefusedError(f"no interface has the address {own_address(settings)}")
    others = (row for node, row in settings["nodes"].items() if node != settings["node"])
    return {
        settings["pods"]: ["unreachable", settings["pods"]],
        settings["services"]: [settings["services"], "dev", devices[0], "src", own_address(settings)],
        **{row["pods"]: [row["pods"], "via", row["address"]] for row in others},
    }


def apply_routes(wanted: dict[str, list[str]], *, dry: bool) -> list[str]:
    """Add and remove routes, and return the changes."""
    rows = json.loads(run("ip", "-json", "-4", "route", "show", "proto", PROTOCOL) or "[]")
    current = {row["dst"]: row.get("gateway") for row in rows}
    commands = [f"delete {target}" for target in current if target not in wanted]
    commands += [
        f"replace {' '.join(words)}"
        for target, words in wanted.items()
        if current.get(target, "") != (words[2] if words[1] == "via" else None)
    ]
    if commands and not dry:
        run("ip", "-batch", "-", stdin="".join(f"route {command} proto {PROTOCOL}\n" for command in commands))
    return [f"route {command}" for command in commands]


def apply(settings: Settings) -> list[str]:
    """Make the pod network match the settings, and return the changes."""
    dry = settings.get("dry", False)
    if not settings["builtin_network"]:
        return [] if dry else remove()
    values = {
        **{key: settings[key] for key in ("pods", "services")},
        "own": (own := settings["nodes"][settings["node"]]["pods"]),
        "gateway": str(IPv4Network(own)[1]),
    }
    changes, mark = apply_routes(wanted_routes(settings), dry=dry), digest([RULES, values])
    with suppress(FileNotFoundError):  # nft is missing before the first run
        if mark in attempt("nft", "list", "table", "ip", TABLE).stdout:
            return changes
    if not dry:
        run("nft", "--file", "-", stdin=RULES.format(table=TABLE, mark=mark, **values))
    return [*changes, "load the rules of the pod network"]


def remove() -> list[str]:
    """Remove the pod network, and return the changes."""
    attempt("nft", "delete", "table", "ip", TABLE)
    return apply_routes({}, dry=False)


def remove_leftovers() -> None:
    """Remove the links of stopped pods, and the rules of kube-proxy, which would keep taking packets."""
    for path in Path("/run/netns").glob("cni-*"):
        attempt("ip", "netns", "delete", path.name)
    for program in ("iptables", "ip6tables"):
        lines = attempt(f"{program}-save").stdout.splitlines(keepends=True)
        if len(kept := [line for line in lines if "KUBE-" not in line]) < len(lines):
            attempt(f"{program}-restore", stdin="".join(kept))
