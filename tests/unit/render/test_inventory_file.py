"""The inventory stores variables in a compact form, but Ansible roles still get the values that were rendered."""

import json
from pathlib import Path

import pytest
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible.vars.manager import VariableManager
from ansible_collections.cluster.core.plugins.inventory.topology import InventoryModule

from cluster_cli.contract.host import Host
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.inventory_file import LISTS_VARIABLE, build_document, format_inventory
from cluster_cli.render.workspace import Workspace
from tests.unit.render.fleet import fleet


def read(path: Path) -> InventoryManager:
    """Return the inventory that Ansible reads from a run's JSON inventory file, or from a topology file."""
    if path.suffix == ".json":
        return InventoryManager(DataLoader(), sources=[str(path)])
    manager = InventoryManager(DataLoader(), sources=[])
    InventoryModule().parse(manager._inventory, DataLoader(), str(path))
    return manager


@pytest.mark.parametrize("source", ["inventory.json", "topology.yml"])
def test_roles_get_the_variables_that_were_rendered(tmp_path: Path, source: str) -> None:
    """Ansible resolves each variable to the value that was rendered.

    The topology is large, so that some variables contain long lists. The inventory stores such a list only once,
    and the variables refer to it.
    """
    (tmp_path / "topology.yml").write_text(fleet(120, step=3))
    inventory = Workspace.open(tmp_path).render()
    (tmp_path / "inventory.json").write_text(format_inventory(inventory))
    manager = read(tmp_path / source)
    assert {name: [host.name for host in manager.groups[name].hosts] for name in inventory.groups()} == (
        inventory.groups()
    )
    variables = VariableManager(DataLoader(), manager)
    for name in ("lb0-1", "db0-3", "ops1", "web0-7", "node0"):
        host_vars = variables.get_vars(host=manager.get_host(name))
        templar, expected = Templar(DataLoader(), host_vars), inventory.host(name).vars
        assert f"{LISTS_VARIABLE}[" in str(host_vars["firewall_rules"])
        templated = {key: templar.template(host_vars[key]) for key in expected}
        assert json.dumps(templated, sort_keys=True) == json.dumps(expected, sort_keys=True)


def test_common_values_are_stored_once() -> None:
    """A variable that is the same on all hosts is stored once, in the group `all`.

    Scalars count as the same if they have the same value and type. Lists and maps must be the same Python object.
    """
    shared = ["a"]
    first_vars = {"zone": "UTC", "one": 1, "same": shared, "equal": ["b"], "none": None}
    hosts = [
        Host("a", "", ("base",), first_vars),
        Host("b", "", (), {"zone": "UTC", "one": True, "same": shared, "equal": ["b"]}),
    ]
    group = build_document(Inventory("shop", tuple(hosts)))["all"]
    assert group["vars"] == {"zone": "UTC", "same": shared}
    assert group["hosts"]["a"] == {"one": 1, "equal": ["b"], "none": None}
    assert group["hosts"]["b"] == {"one": True, "equal": ["b"]}
    assert build_document(Inventory("shop", ()))["all"]["hosts"] == {}
