"""Read a list of machines, whatever its format is."""

import json
from collections import Counter
from collections.abc import Sequence
from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.machine_lists import ansible_inventory, terraform_state
from cluster_cli.operations.machine_lists.machine import Listed

LARGEST = 64 << 20


def read(path: Path, wanted: Sequence[str] = ()) -> list[Listed]:
    """Return the machines in an Ansible inventory or a Terraform state. Raises ClusterError if there are none.

    `wanted` selects machines by their names or by the names of their groups. By default, all are returned.
    """
    state = terraform(path)
    found = ansible_inventory.machines(path) if state is None else terraform_state.machines(state)
    chosen = [each for each in found if not wanted or {each.name, *each.groups} & set(wanted)]
    known = {name for each in found for name in (each.name, *each.groups)}
    if unknown := [name for name in wanted if name not in known]:
        raise ClusterError(
            f"{path} has no machine or group {', '.join(unknown)}",
            hint=f"it has {', '.join(sorted(known)[:20])}",
            code=Exit.USAGE,
        )
    if not chosen:
        types = ", ".join(terraform_state.ADDRESSES)
        raise ClusterError(f"{path} has no machines with an address", why=f"known types: {types}", code=Exit.USAGE)
    refuse_equal_names(path, chosen)
    return chosen


def refuse_equal_names(path: Path, machines: Sequence[Listed]) -> None:
    """Raise ClusterError if several machines would become the same node. Names of nodes are in lower case."""
    if equal := [name for name, count in Counter(each.name.lower() for each in machines).items() if count > 1]:
        raise ClusterError(
            f"{path} has several machines named {', '.join(equal)}",
            hint="give each machine its own name, or write these nodes into the topology by hand",
            code=Exit.USAGE,
        )


def terraform(path: Path) -> dict[str, object] | None:
    """Return the content of a Terraform state file; None for other files."""
    if not path.is_file() or path.stat().st_size > LARGEST:
        return None
    try:
        document = json.loads(path.read_bytes())  # also accepts UTF-16 and a byte order mark
    except ValueError:
        return None
    return document if isinstance(document, dict) and "terraform_version" in document else None
