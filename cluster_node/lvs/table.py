"""Read the kernel's table of virtual services, and compare it with the role's variable `lvs_services`."""

from collections.abc import Iterator, Mapping, Sequence
from ipaddress import IPv4Address
from pathlib import Path
from typing import Any, NamedTuple

TABLE_FILE = Path("/proc/net/ip_vs")
METHODS = {"Route": "direct", "Masq": "nat", "Tunnel": "tunnel"}
Row = Mapping[str, Any]  # a service or a server of the settings


class RealServer(NamedTuple):
    """A real server in the kernel. The last two attributes count its connections."""

    forwarding: str
    weight: int
    active: int
    inactive: int


class VirtualService(NamedTuple):
    """A virtual service in the kernel. The keys of `servers` are "ADDRESS:PORT"."""

    scheduler: str
    servers: dict[str, RealServer]


Table = Mapping[str, VirtualService]  # the keys are those of `service_key`


def endpoint(row: Row) -> str:
    """Return "ADDRESS:PORT" of a service or a server."""
    return f"{row['address']}:{row['port']}"


def service_key(service: Row) -> str:
    """Return the name of a service, such as "tcp 10.0.0.100:80"."""
    return f"{service['protocol']} {endpoint(service)}"


def ipvsadm_service(key: str) -> tuple[str, str]:
    """Return the arguments with which ipvsadm selects the service of a `service_key`."""
    protocol, address = key.split()
    return f"--{protocol}-service", address


def decode(text: str) -> str:
    """Return "ADDRESS:PORT" for the kernel's hexadecimal form. An IPv6 address stays as it is."""
    address, _, port = text.rpartition(":")
    return f"{address if address.startswith('[') else IPv4Address(int(address, 16))}:{int(port, 16)}"


def parse(text: str) -> Table:
    """Return the TCP and UDP services in the text of TABLE_FILE."""
    table: dict[str, VirtualService] = {}
    servers: dict[str, RealServer] = {}
    for first, address, third, *rest in map(str.split, text.splitlines()[3:]):
        if first == "->":
            servers[decode(address)] = RealServer(METHODS.get(third, third), *map(int, rest))
            continue
        servers = {}
        if first in ("TCP", "UDP"):
            table[f"{first.lower()} {decode(address)}"] = VirtualService(third, servers)
    return table


def read() -> Table:
    """Return the kernel's table. It is empty if the module is not loaded."""
    return parse(TABLE_FILE.read_text(encoding="ascii")) if TABLE_FILE.exists() else {}


def servers_of(table: Table, service: Row) -> Mapping[str, RealServer]:
    """Return the servers that the kernel has for a service. keepalived removes those that fail their check."""
    found = table.get(service_key(service))
    return found.servers if found else {}


def differences(table: Table, services: Sequence[Row]) -> Iterator[str]:
    """Yield a sentence for each difference between the kernel and the settings, except for missing servers."""
    for service in services:
        key, wanted = service_key(service), {endpoint(server): server for server in service["servers"]}
        if key not in table:
            yield f"the kernel has no service {key}"
        elif table[key].scheduler != service["scheduler"]:
            yield f"{key} has the scheduler {table[key].scheduler}"
        for address, found in servers_of(table, service).items():
            if address not in wanted:
                yield f"{key} has the unknown server {address}"
            elif found.forwarding != service["forwarding"]:
                yield f"{key} reaches {address} with `forwarding: {found.forwarding}`"
            elif found.weight not in allowed_weights(wanted[address]) and not wanted[address]["backup"]:
                yield f"{key} gives {address} the weight {found.weight}"


def allowed_weights(server: Row) -> range:
    """Return the weights that a server may have. One that follows its load can have less than its full weight."""
    return range(min(1, server["weight"]) if "agent" in server else server["weight"], server["weight"] + 1)


def passes_check(server: Row, check: Row) -> bool:
    """Return whether a server passes its health check now. Only TCP and HTTP checks can be repeated here."""
    if check["type"] not in ("tcp", "http"):
        return True
    import http.client  # imported only when needed, because the import is slow

    port = check.get("port", server["port"])
    connection = http.client.HTTPConnection(server["address"], port, timeout=check["timeout_ms"] / 1000)
    try:
        if check["type"] == "tcp":
            connection.connect()
            return True
        connection.request("GET", check["path"], headers={"Host": check["host"]} if check["host"] else {})
        return bool(connection.getresponse().status == check["expect"])
    except (OSError, http.client.HTTPException):
        return False
    finally:
        connection.close()


def absent_servers(table: Table, services: Sequence[Row]) -> Iterator[tuple[Row, Row]]:
    """Yield (service, server) for each regular server that the kernel does not have."""
    for service in services:
        for server in service["servers"]:
            if not server["backup"] and endpoint(server) not in servers_of(table, service):
                yield service, server


def lost_servers(table: Table, services: Sequence[Row]) -> Iterator[str]:
    """Yield a sentence for each healthy server that the kernel lacks. keepalived would not add it again."""
    for service, server in absent_servers(table, services):
        if server["weight"] and service["check"]["type"] != "udp" and passes_check(server, service["check"]):
            yield f"{service_key(service)} lacks the healthy server {endpoint(server)}"


def server_states(table: Table, services: Sequence[Row]) -> dict[str, dict[str, dict[str, Any]]]:
    """Return `up`, `drained` and the number of active `connections`, by backend and server.

    keepalived does not check a backup server, so it is checked here.
    """
    states: dict[str, dict[str, dict[str, Any]]] = {}
    for service in services:
        for server in service["servers"]:
            found = servers_of(table, service).get(endpoint(server))
            backend = states.setdefault(service["backend"], {})
            row = backend.setdefault(server["name"], {"up": True, "drained": False, "connections": 0})
            row["up"] &= passes_check(server, service["check"]) if server["backup"] else found is not None
            row["drained"] |= (found.weight if found else server["weight"]) == 0
            row["connections"] += found.active if found else 0
    return states
