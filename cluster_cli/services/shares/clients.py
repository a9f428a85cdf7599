"""Declare the settings with which applications find shares."""

from collections.abc import Iterator

from cluster_cli.contract.client_settings import ClientSettings
from cluster_cli.topology.applications import Application
from cluster_cli.topology.model import Topology


def client_settings(topology: Topology, application: Application, _node: str) -> Iterator[ClientSettings]:
    """Yield the mount point of each share that the application uses."""
    for name in application.shares:
        if mount := topology.shares[name].mount:
            yield ClientSettings("shares", name, {"path": mount.path})
