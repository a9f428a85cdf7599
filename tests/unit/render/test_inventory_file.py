"""Ansible gives the rendered variables to roles, although the inventory stores them in another form."""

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
from cluster_cli.render.inventory_file import LISTS, document, text
from cluster_cli.render.workspace import Workspace
from tests.unit.render.fleet import fleet


def read(path: Path) -> InventoryManager:
    """Return what Ansible reads from the file of a run, or from a topology."""
    if path.suffix == ".json":
        return InventoryManager(DataLoader(), sources=[str(path)])
    found = InventoryManager(DataLoader(), sources=[])
    InventoryModule().parse(found._inventory, DataLoader(), str(path))
    return found


@pytest.mark.parametrize("source", ["inventory.json", "topology.yml"])
def test_roles_get_the_variables_that_were_rendered(tmp_path: Path, source: str) -> None:
    """This includes long lists that the inventory stores once, on their own or inside of another variable."""
    (tmp_path / "topology.yml").write_text(fleet(120, step=3))
    inventory = Workspace.open(tmp_path).render()
    (tmp_path / "inventory.json").write_text(text(inventory))
    known = read(tmp_path / source)
    assert {name: [host.name for host in known.groups[name].hosts] for name in inventory.groups()} == (
        inventory.groups()
    )
    variables = VariableManager(DataLoader(), known)
    for name in ("lb0-1", "db0-3", "ops1", "web0-7", "node0"):
        found = variables.get_vars(host=known.get_host(name))
        templar, wanted = Templar(DataLoader(), found), inventory.host(name).vars
        assert f"{LISTS}[" in str(found["firewall_rules"])
        templated = {key: templar.template(found[key]) for key in wanted}
        assert json.dumps(templated, sort_keys=True) == json.dumps(wanted, sort_keys=True)


def test_common_values_are_stored_once() -> None:
    """Scalars are shared if value and type are equal. Lists and maps are shared only if they are one object."""
    same = ["a"]
    once = {"zone": "UTC", "one": 1, "same": same, "equal": ["b"], "none": None}
    hosts = [
        Host("a", "", ("base",), once),
        Host("b", "", (), {"zone": "UTC", "one": True, "same": same, "equal": ["b"]}),
    ]
    found = document(Inventory("shop", tuple(hosts)))["all"]
    assert found["vars"] == {"zone": "UTC", "same": same}
    assert found["hosts"]["a"] == {"one": 1, "equal": ["b"], "none": None}
    assert found["hosts"]["b"] == {"one": True, "equal": ["b"]}
    assert document(Inventory("shop", ()))["all"]["hosts"] == {}
