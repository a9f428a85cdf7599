"""Do what an LVS director needs besides keepalived's health checks. Usage: lvs VERB [ARGUMENT...]

prepare            Load the module, change the kernel's settings, and start the synchronisation of connections.
started            Wait for the first checks, and fetch the open connections from the other directors.
reload PID         Let the clients of leaving servers finish, and make keepalived read its configuration.
clean              Undo everything, when the virtual IPs have left this node.
announce [VIP...]  Send the open connections to the other directors. Default: those of this node's virtual IPs.
answer             Do the same for the director that has connected to cluster-lvs-connections.socket.
check              Fail if the kernel's table differs from the settings.
repair [dry]       Print what was changed in the kernel by hand, and restart the unit to undo that.
status, parts      Print the state.
metrics FILE       Write the state as metrics.
"""

import json
import os
import signal
import socket
import sys
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json, write_atomically
from cluster_node.base.waiting import wait_for
from cluster_node.lvs import changes, connections, reports, table
from cluster_node.lvs.changes import Change, setting

UNIT = "cluster-lvs"
SETTINGS = Path("/etc/cluster/lvs/director.json")
APPLIED, RECORD = Path("/run/cluster-lvs/applied.json"), Path("/run/cluster-lvs/changes.json")
START_SECONDS, RELEASE_SECONDS = 30, 2
# See ipvs-sysctl in the kernel's documentation.
IPVS_SETTINGS = {
    "conn_reuse_mode": 3,  # a client that uses a port again gets a new choice, also with direct routing
    "expire_nodest_conn": 1,  # clients of a dead server get an error at once
    "expire_quiescent_template": 1,  # sticky clients leave a drained server
    "sloppy_tcp": 1,  # a hashing scheduler finds the server of a connection that is not synchronised yet
    "sync_threshold": "0 0",  # synchronise a connection when it is established, and then by time
    "sync_refresh_period": 60,
    "sync_retries": 2,
}
Settings = Mapping[str, Any]


def kernel_changes(settings: Settings) -> list[Change]:
    """Return the changes of the kernel that a director needs."""
    if not (interface := changes.interface_of(settings["address"])):
        raise RefusedError(f"no interface has the address {settings['address']}")
    wanted = [setting(f"vs/{name}", value) for name, value in IPVS_SETTINGS.items()]
    if any(service["forwarding"] == "nat" for service in settings["services"]):
        # Only the servers' replies are routed. A redirect would make them bypass the director.
        wanted += [setting(f"conf/{name}/send_redirects", 0) for name in ("all", interface)]
        wanted.append(setting(f"conf/{interface}/forwarding", 1))
    if any(service["check"]["type"] == "udp" for service in settings["services"]):
        allows_root = "grep -q '^0' /proc/sys/net/ipv4/ping_group_range"
        wanted.append(setting("ping_group_range", "0 0")._replace(test=allows_root))
    return wanted + [sync_daemon(kind, interface, settings["sync_id"]) for kind in ("backup", "master")]


def sync_daemon(kind: str, interface: str, sync_id: int) -> Change:
    """Return the change that starts the kernel's thread which sends ("master") or receives connections."""
    stop = f"ipvsadm --stop-daemon {kind}"
    return Change(
        f"{stop} 2>/dev/null; ipvsadm --start-daemon {kind} --mcast-interface {interface} --syncid {sync_id}",
        stop,
        f"ipvsadm --list --daemon | grep -qF '{kind} sync daemon (mcast={interface}, syncid={sync_id},'",
    )


def held_addresses(settings: Settings) -> set[str]:
    """Return the virtual IPs that this node has."""
    return set(filter(changes.interface_of, {service["address"] for service in settings["services"]}))


def delete_services(settings: Settings) -> None:
    """Delete the services of these settings from the kernel. Other services stay."""
    for key in set(map(table.service_key, settings["services"])) & set(table.read()):
        run("ipvsadm", "--delete-service", *table.ipvsadm_service(key))


def detection_seconds(settings: Settings) -> float:
    """Return the longest time that keepalived needs to notice that a server has failed or returned."""
    checks = [service["check"] for service in settings["services"]]
    return float(max(check["fall"] * (check["interval_ms"] + check["timeout_ms"]) for check in checks) / 1000)


def prepare() -> None:
    """Prepare the kernel. Old entries go, because keepalived would keep the servers that it does not know."""
    settings = read_json(SETTINGS)
    if not table.TABLE_FILE.exists() and not changes.succeeds("modprobe ip_vs"):
        raise RefusedError("the kernel cannot load the module ip_vs. A director cannot be a container")
    write_atomically(APPLIED, json.dumps(settings), durable=False)
    delete_services(settings)
    changes.apply(kernel_changes(settings), RECORD)


def started() -> None:
    """Return when this node can take a virtual IP: it knows the healthy servers and the open connections."""
    settings = read_json(APPLIED)
    services = settings["services"]
    wait_for(lambda: not problems(settings), START_SECONDS, lambda: problems(settings), period=0.1)
    with suppress(RefusedError):  # servers can be down
        seconds = detection_seconds(settings)
        wait_for(lambda: not any(table.absent_servers(table.read(), services)), min(seconds, START_SECONDS), "")
    connections.request(settings)


def problems(settings: Settings) -> str:
    """Return how the kernel's table differs from the settings."""
    return "; ".join(table.differences(table.read(), settings["services"]))


def leaving_servers(found: table.Table, old: Settings, new: Settings) -> Iterator[tuple[table.Row, str]]:
    """Yield (service, "ADDRESS:PORT") for each server that a remaining service removes or newly drains."""
    known = set(map(table.service_key, old["services"]))
    for service in (service for service in new["services"] if table.service_key(service) in known):
        weights = {table.endpoint(server): server["weight"] for server in service["servers"]}
        for address, server in table.servers_of(found, service).items():
            if address not in weights or (server.weight and not weights[address]):
                yield service, address


def reload(pid: str) -> None:
    """Apply new settings. Removing a server would cut its connections, so they first get time to finish.

    If a service loses all its servers, they are not drained, because clients would be refused meanwhile.
    """
    old, new, found = read_json(APPLIED), read_json(SETTINGS), table.read()
    leaving = list(leaving_servers(found, old, new))
    drain([(service, address) for service, address in leaving if has_other_server(found, service)], found, new)
    changes.apply(kernel_changes(new), RECORD)
    write_atomically(APPLIED, json.dumps(new), durable=False)
    os.kill(int(pid), signal.SIGHUP)
    if [row["check"] for row in old["services"]] != [row["check"] for row in new["services"]]:
        time.sleep(min(detection_seconds(new), START_SECONDS))  # so that the caller sees if all servers fail them


def has_other_server(found: table.Table, service: table.Row) -> bool:
    """Return whether one of a service's current servers gets clients with the new settings, too."""
    present = table.servers_of(found, service)
    return any(server["weight"] and table.endpoint(server) in present for server in service["servers"])


def drain(leaving: list[tuple[table.Row, str]], found: table.Table, settings: Settings) -> None:
    """Give these servers no new clients. If their clients use this director, wait until they have finished."""
    for service, address in leaving:
        method = {"direct": "-g", "nat": "-m", "tunnel": "-i"}[
            table.servers_of(found, service)[address].forwarding
        ]
        selection = table.ipvsadm_service(table.service_key(service))
        changes.succeeds(" ".join(("ipvsadm --edit-server", *selection, "-r", address, method, "--weight 0")))
    held = held_addresses(settings)
    used = [(service, address) for service, address in leaving if service["address"] in held]

    def open_connections() -> int:
        current = table.read()
        rows = (table.servers_of(current, service).get(address) for service, address in used)
        return sum(row.active for row in rows if row)

    if used:
        time.sleep(1)  # connections in their handshake, and UDP clients, do not count as active
        with suppress(RefusedError):
            wait_for(lambda: not open_connections(), settings["drain_seconds"], "")


def clean() -> None:
    """Undo all changes. While this node has a virtual IP, it would answer open connections with a reset."""
    if APPLIED.exists():
        settings = read_json(APPLIED)
        with suppress(RefusedError):
            wait_for(lambda: not held_addresses(settings), RELEASE_SECONDS, "", period=0.05)
        delete_services(settings)
        changes.apply([], RECORD)


def announce(*addresses: str) -> None:
    """Send the open connections of these virtual IPs, or of those that this node has."""
    if APPLIED.exists():
        settings = read_json(APPLIED)
        connections.announce(settings, addresses or held_addresses(settings))


def answer() -> None:
    """Send the open connections, if standard input is a connection from another director."""
    with socket.socket(fileno=os.dup(0)) as connection:
        if APPLIED.exists() and connection.getpeername()[0] in read_json(APPLIED)["peers"]:
            announce()


def check() -> None:
    """Raise RefusedError if the kernel's table differs from the settings."""
    if text := problems(read_json(SETTINGS)):
        raise RefusedError(text)


def manual_changes(settings: Settings) -> set[str]:
    """Return a sentence for each change of the kernel that keepalived does not undo."""
    found, services = table.read(), settings["services"]
    undone = (f"not in effect: {change.do}" for change in changes.missing(kernel_changes(settings)))
    return {*table.differences(found, services), *table.lost_servers(found, services), *undone}


def repair(dry: str = "") -> None:
    """Restart the unit if manual changes last longer than a server that returns needs to be added."""
    settings = read_json(APPLIED)
    if first := manual_changes(settings):
        time.sleep(detection_seconds(settings))
        if lasting := first & manual_changes(settings):
            print("\n".join(sorted(lasting)))
            if not dry:
                run("systemctl", "restart", UNIT)


VERBS: Mapping[str, Callable[..., None]] = {
    **{verb.__name__: verb for verb in (prepare, started, clean, answer, check)},
    "reload": reload,
    "announce": announce,
    "repair": repair,
    "status": lambda: print(reports.status(read_json(SETTINGS)["services"])),
    "parts": lambda: print(reports.parts(read_json(APPLIED)["services"])),
    "metrics": lambda path: reports.write_metrics(read_json(SETTINGS)["services"], path),
}


def main() -> None:
    """Run the verb on the command line."""
    try:
        VERBS[sys.argv[1]](*sys.argv[2:])
    except RefusedError as error:
        sys.exit(str(error))
