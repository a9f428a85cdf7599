"""Read a list of machines in any supported format."""

import json
from collections import Counter
from collections.abc import Sequence
from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.machine_lists import ansible_inventory, terraform_state
from cluster_cli.operations.machine_lists.machine import ListedMachine

MAX_STATE_BYTES = 64 << 20


def read_machine_list(path: Path, selectors: Sequence[str] = ()) -> list[ListedMachine]:
    """Return the machines in an Ansible inventory or a Terraform state. Raises ClusterError if there are none.

    `selectors` selects machines by their names or by the names of their groups. By default, all are returned.
    """
    state = load_terraform_state(path)
    all_machines = ansible_inventory.read_machines(path) if state is None else terraform_state.read_machines(state)
    selected = [
        machine for machine in all_machines if not selectors or {machine.name, *machine.groups} & set(selectors)
    ]
    known_names = {name for machine in all_machines for name in (machine.name, *machine.groups)}
    if unknown := [name for name in selectors if name not in known_names]:
        raise ClusterError(
            f"{path} has no machine or group {', '.join(unknown)}",
            hint=f"choose from: {', '.join(sorted(known_names)[:20])}",
            code=Exit.USAGE,
        )
    if not selected:
        types = ", ".join(terraform_state.ADDRESS_ATTRIBUTES)
        raise ClusterError(
            f"{path} has no machines with an address",
            why=f"the supported resource types are {types}",
            code=Exit.USAGE,
        )
    refuse_duplicate_names(path, selected)
    return selected


def refuse_duplicate_names(path: Path, machines: Sequence[ListedMachine]) -> None:
    """Raise ClusterError if several machines would become the same node. Node names are always lower case."""
    if duplicates := [
        name for name, count in Counter(machine.name.lower() for machine in machines).items() if count > 1
    ]:
        raise ClusterError(
            f"{path} has several machines named {', '.join(duplicates)}",
            hint="give each machine its own name, or write these nodes into the topology by hand",
            code=Exit.USAGE,
        )


def load_terraform_state(path: Path) -> dict[str, object] | None:
    """Return the content of a Terraform state file, or None if the file is something else."""
    if not path.is_file() or path.stat().st_size > MAX_STATE_BYTES:
        return None
    try:
        document = json.loads(path.read_bytes())  # also accepts UTF-16 and a byte order mark
    except ValueError:
        return None
    return document if isinstance(document, dict) and "terraform_version" in document else None
