"""Watch the load balancer and the network of this node, and write the result to track files of keepalived.

The only argument is the path of the settings. keepalived's own checks need seconds, and notice no packet loss.
"""

import json
import sys
import time
from pathlib import Path

from cluster_node.virtual_ips.network import Network
from cluster_node.virtual_ips.priority import Priority
from cluster_node.virtual_ips.probes import Prober, target_of
from cluster_node.virtual_ips.service import Service, has_no_server


def main() -> None:
    """Watch until the process is stopped."""
    settings = json.loads(Path(sys.argv[1]).read_text("utf-8"))
    peers, servers = ([target_of(each) for each in settings[key]] for key in ("peers", "servers"))
    prober, seconds = Prober(), int(settings["interval_ms"]) / 1000
    network = Network(peers if servers else [], servers if peers else [], prober.send)
    service = Service(settings["service"], target_of(settings["local"]))
    priority = Priority(round(int(settings["patience"]) / seconds), lambda: has_no_server(settings["servers_url"]))
    while True:
        before = priority.problem
        prober.collect()
        priority.next_round(network.next_round(), service.next_round())
        write(Path(settings["change_file"]), priority.change)
        write(Path(settings["loss_file"]), int(priority.is_lossy))
        if priority.problem != before:
            result = "giving up the virtual IPs" if priority.problem else "this node can hold virtual IPs again"
            print(f"{priority.problem or 'the problem has ended'}: {result}", flush=True)
        time.sleep(seconds)


def write(file: Path, value: int) -> None:
    """Write a track file if it has another value. Read it each time, because a start of keepalived resets it."""
    if file.read_text("ascii") != f"{value}\n":
        file.write_text(f"{value}\n", "ascii")
