"""Define the inventory, which holds all nodes of a cluster as Ansible hosts with their variables."""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any

from cluster_cli.contract.host import Host
from cluster_cli.render.stages import ROLES

Vars = dict[str, Any]
MISSING = object()
ROLE_GROUP_PREFIX = "cluster_role_"  # no node's name has an underscore


@dataclass(frozen=True)
class Inventory:
    """All nodes of a cluster, in the order of the topology."""

    cluster: str
    hosts: tuple[Host, ...]

    def group(self, name: str) -> tuple[Host, ...]:
        """Return the hosts of a group; `all` is every host."""
        return tuple(host for host in self.hosts if name == "all" or name in host.groups)

    def groups(self) -> dict[str, list[str]]:
        """Return the host names of each group. Empty groups are omitted."""
        hosts_by_role = {role: [host.name for host in self.group(role)] for role in ROLES}
        return {role: names for role, names in hosts_by_role.items() if names}

    def ansible_groups(self) -> dict[str, list[str]]:
        """Return the host names of each group, by the name that the group has in Ansible.

        Hosts and groups share one namespace in Ansible. If a node has the name of a role, that role's group
        therefore gets ROLE_GROUP_PREFIX. This group exists even if it is empty, because the role's play would
        otherwise select the node.
        """
        groups = self.groups()
        for role in ROLES:
            if role in self._by_name:
                groups[ROLE_GROUP_PREFIX + role] = groups.pop(role, [])
        return groups

    def host(self, name: str) -> Host:
        """Return the host with this name. Raises KeyError if there is none."""
        return self._by_name[name]

    @cached_property
    def _by_name(self) -> Mapping[str, Host]:
        return {host.name: host for host in self.hosts}

    def with_vars(self, variables: Mapping[str, Any]) -> "Inventory":
        """Return the inventory with additional variables on every host."""
        hosts = (replace(host, vars={**host.vars, **variables}) for host in self.hosts)
        return Inventory(self.cluster, tuple(hosts))

    @cached_property
    def shared_vars(self) -> Vars:
        """Return the variables with the same value on all hosts. Lists and maps are compared by identity."""
        variables = dict(self.hosts[0].vars) if self.hosts else {}
        for host in self.hosts[1:]:
            for name in [
                name for name, value in variables.items() if not is_same(value, host.vars.get(name, MISSING))
            ]:
                del variables[name]
        return variables


def is_same(first: object, second: object) -> bool:
    """Return whether two values are the same object, or equal strings or numbers."""
    return first is second or (
        isinstance(first, str | int | float) and type(first) is type(second) and first == second
    )
