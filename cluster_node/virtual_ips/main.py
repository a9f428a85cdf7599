"""Watch this node's load balancer and network, and write the result to keepalived's track files.

This program exists because keepalived's own checks take seconds and do not detect packet loss. The only argument
is the path of the settings file.
"""

import json
import sys
import time
from pathlib import Path

from cluster_node.base.watchdog import Watchdog
from cluster_node.virtual_ips.network import Network
from cluster_node.virtual_ips.priority import Priority
from cluster_node.virtual_ips.probes import Prober, parse_target
from cluster_node.virtual_ips.service import Service, has_no_server


def main() -> None:
    """Watch until the process is stopped."""
    settings = json.loads(Path(sys.argv[1]).read_text("utf-8"))
    peers, servers = ([parse_target(text) for text in settings[key]] for key in ("peers", "servers"))
    prober, interval = Prober(), int(settings["interval_ms"]) / 1000
    network = Network(peers if servers else [], servers if peers else [], prober.send)
    service = Service(settings["service"], parse_target(settings["local"]))
    priority = Priority(
        round(int(settings["patience"]) / interval), lambda: has_no_server(settings["servers_url"])
    )
    watchdog = Watchdog()
    while True:
        watchdog.notify()
        previous_problem = priority.problem
        prober.collect()
        priority.next_round(network.next_round(), service.next_round())
        write_track_file(Path(settings["change_file"]), priority.change)
        write_track_file(Path(settings["loss_file"]), int(priority.is_lossy))
        if priority.problem != previous_problem:
            result = "giving up the virtual IPs" if priority.problem else "this node can hold virtual IPs again"
            print(f"{priority.problem or 'the problem is resolved'}: {result}", flush=True)
        time.sleep(interval)


def write_track_file(file: Path, value: int) -> None:
    """Write a track file if its value differs. Read it each time, because keepalived resets the file at start."""
    if file.read_text("ascii") != f"{value}\n":
        file.write_text(f"{value}\n", "ascii")
