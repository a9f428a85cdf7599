"""The inventory as a file for Ansible, in which common variables are written once."""

import json
from collections.abc import Callable
from typing import Any

from cluster_cli.render.inventory import Inventory

Vars = dict[str, Any]
LISTS = "cluster_lists"
LONG = 100  # a list with at least this many entries is written only once


def document(inventory: Inventory) -> Vars:
    """Return the inventory for Ansible's YAML inventory plugin.

    Variables with the same value on all nodes are variables of the group `all`. Long lists, such as the addresses
    that can use a port, are also written there once. The variables of nodes refer to them by templates.
    """
    shared, long_lists = inventory.shared, Lists()
    hosts = {
        host.name: {name: long_lists.replaced(value) for name, value in host.vars.items() if name not in shared}
        for host in inventory.hosts
    }
    children = {name: {"hosts": dict.fromkeys(names)} for name, names in inventory.groups().items()}
    return {"all": {"vars": {**shared, **long_lists.variables()}, "hosts": hosts, "children": children}}


def text(inventory: Inventory) -> str:
    """Return the inventory for Ansible as JSON, with one line for each node."""
    inventory_document = document(inventory)["all"]
    hosts = ",\n".join(
        f"{json.dumps(name)}: {json.dumps(variables)}"
        for name, variables in inventory_document.pop("hosts").items()
    )
    rest = "".join(f",\n{json.dumps(key)}: {json.dumps(value)}" for key, value in inventory_document.items())
    return f'{{"all": {{"hosts": {{\n{hosts}\n}}{rest}\n}}}}\n'


class Lists:
    """The long lists in the variables of nodes, each stored once.

    Args:
        mark: Marks a text as a template that Ansible may evaluate.
    """

    def __init__(self, mark: Callable[[str], str] = str) -> None:
        self._mark = mark
        self._known: dict[int, tuple[int, list[Any]]] = {}  # position and list, by the id of the list

    def replaced(self, value: Any) -> Any:
        """Return a value with a reference instead of each long list."""
        if isinstance(value, dict):
            return {key: self.replaced(each) for key, each in value.items()}
        if not isinstance(value, list):
            return value
        if len(value) < LONG:
            return [self.replaced(each) for each in value]
        position, _ = self._known.setdefault(id(value), (len(self._known), value))
        return self._mark(f"{{{{ {LISTS}[{position}] }}}}")

    def variables(self) -> Vars:
        """Return the variable that holds the long lists, or an empty dict if there are none."""
        return {LISTS: [entries for _, entries in self._known.values()]} if self._known else {}
