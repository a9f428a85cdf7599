"""Read topology.yml as an Ansible inventory, with the same code as the command line."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.errors import AnsibleParserError
from ansible.plugins.inventory import BaseInventoryPlugin
from ansible.template import trust_as_template

DOCUMENTATION = r"""
name: topology
short_description: Read the topology.yml of a cluster
description:
  - Returns the same hosts, groups and variables as the C(cluster) command uses.
  - Each role has a group of the same name. If a node has that name, the group is named C(cluster_role_NAME).
  - The text of the topology is never evaluated as a template.
  - The cluster_cli package must be importable by the Python that runs Ansible.
  - Lists of 100 or more entries are stored once, in the variable C(cluster_lists) of the group C(all). The
    variables of hosts refer to these lists. Roles, templates and C(hostvars) see the full values.
options:
  plugin: {description: Not used. The plugin recognizes a topology by its file name., type: str}
author: the cluster maintainers
"""


class InventoryModule(BaseInventoryPlugin):  # type: ignore[misc]
    """Create hosts with their variables, and one group per role."""

    NAME = "cluster.core.topology"

    def verify_file(self, path: str) -> bool:
        """Return whether the file name ends in topology.yml or topology.yaml."""
        return super().verify_file(path) and path.endswith(("topology.yml", "topology.yaml"))

    def render(self, workspace: Any) -> Any:
        """Return the hosts with their variables. The molecule scenarios override this to change some variables."""
        return workspace.render()

    def parse(self, inventory: Any, loader: Any, path: str, cache: bool = True) -> None:
        """Load the topology and add its hosts, groups and variables to the inventory."""
        super().parse(inventory, loader, path, cache)
        from cluster_cli.base.errors import ClusterError
        from cluster_cli.render.inventory_file import LongLists, playbook_variables
        from cluster_cli.render.workspace import Workspace

        try:
            workspace = Workspace.open(Path(path))
            rendered_inventory = self.render(workspace)
        except ClusterError as error:
            raise AnsibleParserError(str(error)) from error
        lists = LongLists(trust_as_template)
        for host in rendered_inventory.hosts:
            inventory.add_host(host.name)
            for key, value in host.vars.items():
                inventory.set_variable(host.name, key, lists.replace_lists(value))
        for group, names in rendered_inventory.ansible_groups().items():
            inventory.add_group(group)
            for name in names:
                inventory.add_child(group, name)
        for key, value in (lists.variables() | playbook_variables(rendered_inventory, trust_as_template)).items():
            inventory.set_variable("all", key, value)
