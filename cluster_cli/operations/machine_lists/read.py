"""Read a list of machines in any supported format."""

import json
import warnings
from collections import Counter
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.machine_lists import terraform_state
from cluster_cli.operations.machine_lists.limits import TooLarge, check_machine_count
from cluster_cli.operations.machine_lists.machine import ListedMachine
from cluster_cli.operations.machine_lists.notes import Report, one_line, usable_machines
from cluster_cli.operations.machine_lists.valid_values import node_name, with_valid_values

MAX_BYTES = 64 << 20
STATE_HINT = "write the state to a file, and name that file: terraform show -json > state.json"


def read_machine_list(path: Path, selectors: Sequence[str], report: Report) -> list[ListedMachine]:
    """Return the machines in an Ansible inventory or a Terraform state. Raises ClusterError if there are none.

    Args:
        selectors: The names of the wanted machines, or of their groups. If it is empty, all are wanted.
        report: Called with a line for each file, machine or setting that is not carried over.
    """
    machines = all_machines(path, lambda line: report(one_line(line)))
    names = [{machine.name, node_name(machine.name), *machine.groups} for machine in machines]
    known_names = set[str]().union(*names)
    if unknown := [name for name in selectors if name not in known_names]:
        raise ClusterError(
            f"{path} has no machine or group {', '.join(unknown)}",
            hint=one_line(f"choose from: {', '.join(sorted(known_names)[:20])}"),
            code=Exit.USAGE,
        )
    selected = [
        with_valid_values(machine, path)
        for machine, own_names in zip(machines, names, strict=True)
        if not selectors or own_names.intersection(selectors)
    ]
    usable = usable_machines(str(path), selected, report)
    refuse_duplicate_names(path, usable)
    return usable


def all_machines(path: Path, report: Report) -> list[ListedMachine]:
    """Return the machines in a list, also those that are left out. Raises ClusterError if it cannot be read."""
    try:
        if (state := load_terraform_state(path)) is not None:
            return machines_in_state(path, state)
        with warnings.catch_warnings():
            warnings.filterwarnings("ignore", module="ansible")  # about the libraries that Ansible uses
            from cluster_cli.operations.machine_lists import ansible_inventory  # slow to import

            return ansible_inventory.read_machines(path, report)
    except (TooLarge, RecursionError) as error:
        raise ClusterError(
            f"{path} passes the limits for a list of machines",
            why=str(error) if isinstance(error, TooLarge) else "its values or groups are nested too deeply",
            hint="correct it, or give a smaller list with only the machines of this cluster",
            code=Exit.USAGE,
        ) from None
    except OSError as error:
        raise ClusterError(f"{path} cannot be read", why=error.strerror or str(error), code=Exit.USAGE) from error


def machines_in_state(path: Path, state: dict[str, Any]) -> list[ListedMachine]:
    """Return the machines in a Terraform state. Raises ClusterError if it has none, or has an unknown form."""
    if "encrypted_data" in state or "modules" in state:
        raise unreadable_state(
            path, "it is encrypted" if "encrypted_data" in state else "it predates Terraform 0.12"
        )
    try:
        machines = terraform_state.read_machines(state)
    except (AttributeError, KeyError, TypeError) as error:
        raise unreadable_state(path, "its resources do not have the form that Terraform writes") from error
    if not machines:
        why = f"the supported resource types are {', '.join(terraform_state.ADDRESS_ATTRIBUTES)}"
        raise ClusterError(f"{path} has no machines with an address", why=why, code=Exit.USAGE)
    check_machine_count(len(machines))
    return machines


def unreadable_state(path: Path, why: str) -> ClusterError:
    """Return the error for a Terraform state that cannot be used."""
    return ClusterError(f"the Terraform state {path} cannot be read", why=why, hint=STATE_HINT, code=Exit.USAGE)


def refuse_duplicate_names(path: Path, machines: Sequence[ListedMachine]) -> None:
    """Raise ClusterError if several machines would become the same node."""
    if duplicates := [name for name, count in Counter(machine.name for machine in machines).items() if count > 1]:
        raise ClusterError(
            f"{path} has several machines named {', '.join(duplicates)}",
            hint="give each machine its own name, or write these nodes into the topology by hand",
            code=Exit.USAGE,
        )


def load_terraform_state(path: Path) -> dict[str, Any] | None:
    """Return the content of a Terraform state file, or None if the file is something else."""
    if not path.is_file():
        return None
    with path.open("rb") as file:
        content = file.read(MAX_BYTES + 1)
    if content.startswith((b"#!", b"\x7fELF")):  # a program that prints an inventory
        return None
    if len(content) > MAX_BYTES:
        raise TooLarge(f"it is larger than {MAX_BYTES >> 20} MiB")
    try:
        document = json.loads(content)  # also accepts UTF-16 and a byte order mark
    except ValueError as error:
        if path.suffix == ".tfstate" or b'"terraform_version":' in content[:1000]:
            raise unreadable_state(path, f"it is not valid JSON: {error}") from error
        return None
    is_state = isinstance(document, dict) and ({"terraform_version", "encrypted_data"} & document.keys())
    return document if is_state else None
