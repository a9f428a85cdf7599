"""Print, as JSON, the clients that the cluster's firewall admits now to the TCP ports in the arguments.

The output has these keys:
    connections: The local address, the port and the client's address of open and just closed connections.
    nodes: The addresses of the nodes that the cluster had at its last run.
"""

import json
import re
import shutil
import subprocess
import sys
from ipaddress import IPv4Address, IPv6Address, ip_address, ip_network
from pathlib import Path

RULES, HOSTS = Path("/etc/cluster/firewall.nft"), Path("/etc/hosts")
ACCEPTS = re.compile(
    r"^ *(?:ip6? saddr \{ (.*?) \}|meta nfproto).* tcp dport (\d+) counter \S+ \S+ accept", re.MULTILINE
)


def endpoint(text: str) -> "tuple[IPv4Address | IPv6Address, int]":
    """Return the address and the port in a column of ss(8)."""
    host, _, port = text.rpartition(":")
    address = ip_address(host.partition("%")[0].strip("[]"))
    return getattr(address, "ipv4_mapped", None) or address, int(port)


def is_admitted(rules: "list[tuple[str, str]]", port: int, client: "IPv4Address | IPv6Address") -> bool:
    """Return whether a client could connect again. One that could not was shut out by an earlier run."""
    own = [sources for sources, number in rules if int(number) == port]
    return any(not sources or any(client in ip_network(it) for it in sources.split(", ")) for sources in own)


def connections(ports: "list[str]") -> "list[tuple[str, int, str]]":
    """Return the connections from other machines to these ports."""
    wanted = " or ".join(f"sport = :{port}" for port in ports)
    command = ["ss", "--no-header", "--tcp", "--numeric", "state", "synchronized", wanted]
    lines = subprocess.run(command, capture_output=True, text=True, check=True).stdout.splitlines()
    found = {(*endpoint(row[3]), endpoint(row[4])[0]) for row in map(str.split, lines)}
    rules = ACCEPTS.findall(RULES.read_text(encoding="utf-8")) if RULES.exists() else None
    return sorted(
        (str(own), port, str(client))
        for own, port, client in found
        if not client.is_loopback and client != own and (rules is None or is_admitted(rules, port, client))
    )


def main() -> None:
    """Print the JSON object that the module's docstring describes."""
    found = connections(sys.argv[1:]) if sys.argv[1:] and shutil.which("ss") else []
    block = HOSTS.read_text(encoding="utf-8", errors="replace").partition("BEGIN cluster")[2] if found else ""
    nodes = re.findall(r"^[0-9a-f.:]+(?=\s)", block.partition("END cluster")[0], re.MULTILINE)
    print(json.dumps({"connections": found, "nodes": nodes}))


if __name__ == "__main__":
    main()
