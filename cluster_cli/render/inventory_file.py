"""Format the inventory as a file for Ansible. Variables that all nodes share are written only once."""

import json
import re
from collections.abc import Callable
from typing import Any

from cluster_cli.render.inventory import Inventory
from cluster_cli.services.applications.service import APPLICATIONS, PLAYBOOK_TEMPLATE, PLAYBOOK_VARIABLE

Vars = dict[str, Any]
LISTS_VARIABLE = "cluster_lists"
LONG_LIST_LENGTH = 100  # a list with at least this many entries is written only once
# Jinja's delimiters, the header that sets other delimiters, and escapes, which `from_json` could turn into either
TEMPLATE_SYNTAX = re.compile(r"[{\\]|#jinja2")


class Template(str):
    """A string that Ansible must evaluate. All other strings of the inventory are text."""


def build_document(inventory: Inventory, mark: Callable[[str], str] = str) -> Vars:
    """Return the inventory for Ansible's YAML inventory plugin.

    Variables with the same value on all nodes become variables of the group `all`. Long lists, such as the
    addresses that are allowed to connect to a port, are also moved to the group `all`, so that each is stored only
    once. Host variables refer to these lists through Jinja templates, to which `mark` is applied.
    """
    shared, long_lists = inventory.shared_vars, LongLists(mark)
    hosts = {
        host.name: {
            name: long_lists.replace_lists(value) for name, value in host.vars.items() if name not in shared
        }
        for host in inventory.hosts
    }
    children = {name: {"hosts": dict.fromkeys(names)} for name, names in inventory.ansible_groups().items()}
    variables = {**shared, **long_lists.variables(), **playbook_variables(inventory, mark)}
    return {"all": {"vars": variables, "hosts": hosts, "children": children}}


def playbook_variables(inventory: Inventory, mark: Callable[[str], str]) -> Vars:
    """Return the variables that only the user's playbooks use. They are templates, to which `mark` is applied."""
    return {PLAYBOOK_VARIABLE: mark(PLAYBOOK_TEMPLATE)} if inventory.group(APPLICATIONS.name) else {}


def format_inventory(inventory: Inventory) -> str:
    """Return the inventory for Ansible as JSON, with one line for each node."""
    inventory_document = as_text(build_document(inventory, Template)["all"])
    hosts = ",\n".join(
        f"{json.dumps(name)}: {json.dumps(variables)}"
        for name, variables in inventory_document.pop("hosts").items()
    )
    rest = "".join(f",\n{json.dumps(key)}: {json.dumps(value)}" for key, value in inventory_document.items())
    return f'{{"all": {{"hosts": {{\n{hosts}\n}}{rest}\n}}}}\n'


def as_text(value: Any) -> Any:
    """Return the value, with each string that could be taken for a template marked as text.

    Ansible evaluates the strings of an inventory file, except keys and those marked as `__ansible_unsafe`.
    """
    if isinstance(value, str):
        is_ambiguous = TEMPLATE_SYNTAX.search(value) and not isinstance(value, Template)
        return {"__ansible_unsafe": value} if is_ambiguous else value
    if isinstance(value, dict):
        return {key: as_text(item) for key, item in value.items()}
    if isinstance(value, list | tuple):
        return [as_text(item) for item in value]
    return value


class LongLists:
    """The long lists that occur in host variables. Each list is stored once.

    Args:
        mark: A function that marks a string as a template that Ansible is allowed to evaluate.
    """

    def __init__(self, mark: Callable[[str], str] = str) -> None:
        self._mark = mark
        self._stored: dict[int, tuple[int, list[Any]]] = {}  # position and list, by the id of the list

    def replace_lists(self, value: Any) -> Any:
        """Return the value, with each long list replaced by a reference to the stored list."""
        if isinstance(value, dict):
            return {key: self.replace_lists(item) for key, item in value.items()}
        if not isinstance(value, list):
            return value
        if len(value) < LONG_LIST_LENGTH:
            return [self.replace_lists(item) for item in value]
        position, _ = self._stored.setdefault(id(value), (len(self._stored), value))
        return self._mark(f"{{{{ {LISTS_VARIABLE}[{position}] }}}}")

    def variables(self) -> Vars:
        """Return the variable that holds the long lists, or an empty dict if there are none."""
        return {LISTS_VARIABLE: [entries for _, entries in self._stored.values()]} if self._stored else {}
