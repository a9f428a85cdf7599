"""Read topology.yml as `cluster up` does, so that Mitogen starts one Python process per node instead of two."""

from __future__ import annotations

from typing import Any

from ansible_collections.cluster.core.plugins.inventory.topology import InventoryModule as Topology

DOCUMENTATION = r"""
name: accelerated
short_description: Read the topology.yml of a scenario
description: When Mitogen is used, scripts/test enables this plugin instead of cluster.core.topology.
options: {}
author: the cluster maintainers
"""


class InventoryModule(Topology):  # type: ignore[misc]
    """The topology inventory, with the connection variables that `cluster up` uses."""

    NAME = "accelerated"

    def render(self, workspace: Any) -> Any:
        """Return the hosts as the runner of `cluster up` passes them to Ansible."""
        from cluster_cli.runs.mitogen_inventory import for_mitogen

        return for_mitogen(super().render(workspace))
