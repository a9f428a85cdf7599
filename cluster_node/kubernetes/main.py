"""Look at and maintain this node of Kubernetes. Usage: kubernetes STEP.

status               print the state of this node and of the cluster
metrics              write the file for the node exporter
certificates         print the certificates of this node, without their keys
renew                renew the certificates of the control plane if they are due
start                set up the pod network
stop                 stop all pods, and remove the pod network
stop-control-plane   stop etcd and the other servers; kubelet must be stopped
resume               wait until the servers work; create their files if only the data of etcd is here
"""

import fcntl
from collections.abc import Callable
from functools import partial
from typing import Any

from cluster_node.base.files import read_json
from cluster_node.base.steps import run_step
from cluster_node.kubernetes import certificates, health, joining, network, pods, status
from cluster_node.kubernetes.tools import LOCK, SETTINGS, Settings


def renew(settings: Settings) -> list[str]:
    """Renew certificates, unless the node has none, and only while no run changes the node."""
    with LOCK.open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        return certificates.renew_servers(settings) if joining.is_joined(settings) else []


def print_certificates(settings: Settings) -> None:
    """Print each certificate after a line with its name, as `cluster certs` reads them."""
    for name, path in certificates.files(settings).items():
        print(f"== {name}\n{certificates.read(path)}")


def stop(_: Settings) -> None:
    """Stop all pods, and remove their network."""
    pods.stop_all()
    network.remove()
    network.remove_leftovers()


def resume(settings: Settings) -> None:
    """Bring the control plane back after its data was replaced."""
    joining.revive(settings)
    health.wait(settings)


STEPS: dict[str, Callable[[Settings], Any]] = {
    "status": status.describe,
    "metrics": status.write_metrics,
    "certificates": print_certificates,
    "renew": renew,
    "start": network.apply,
    "stop": stop,
    "stop-control-plane": lambda _: pods.stop_control_plane(),
    "resume": resume,
}


def main() -> None:
    """Execute the step that the command line names."""
    settings = read_json(SETTINGS)
    run_step(__doc__, {name: partial(step, settings) for name, step in STEPS.items()})
