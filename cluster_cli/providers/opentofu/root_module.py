"""Write the root module that calls the user's module, and record which machines it was asked for.

A node's entry is recorded before its machine is created, and is never changed. So a new image, size or SSH key in
the topology cannot make the module rebuild a machine.
"""

import json
import os
from collections.abc import Mapping
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.files import replace
from cluster_cli.providers.virtual import cloud_init
from cluster_cli.providers.virtual.order import Mark, Order
from cluster_cli.topology.machines import Opentofu

RECORD, STATE = "machines.json", "terraform.tfstate"
MAC_PREFIX = "00:50:56"  # vSphere accepts only this prefix from its users, and other platforms accept any


@dataclass(frozen=True)
class Entry:
    """A node's machine. `inputs` is its value in the module's variable `nodes`.

    `resources` has the addresses of its resources after the last run, or none if they were not recorded.
    """

    mark: Mark
    inputs: dict[str, Any]
    is_finished: bool = False
    host_keys: tuple[str, ...] = ()
    resources: tuple[str, ...] = ()


def node_inputs(order: Order, site: str | None, *, with_address: bool) -> dict[str, Any]:
    """Return what the module gets to know about a node."""
    mac_address = order.mac_address(MAC_PREFIX)
    network = {
        "address": str(order.interface.ip),
        "prefix_length": order.interface.network.prefixlen,
        "gateway": str(order.gateway),
        "mac_address": mac_address,
        "network_config": json.dumps(cloud_init.network_config(order, mac_address)),
    }
    return {
        "name": order.name,
        "site": site,
        "cpus": order.cpus,
        "memory_mib": order.memory,
        "disk_gib": -(-order.disk // 1024),
        "image": order.image or None,
        "user": order.user,
        "authorized_keys": list(order.authorized_keys),
        "user_data": cloud_init.user_data(order),
        "meta_data": json.dumps(cloud_init.meta_data(order)),
        **(network if with_address else dict.fromkeys(network)),
    }


def read_record(root: Path) -> dict[str, Entry]:
    """Return the recorded machines, by node. Raises ClusterError if the record is damaged."""
    try:
        return {
            node: Entry(
                Mark(**row["mark"]),
                row["inputs"],
                row["is_finished"],
                tuple(row["host_keys"]),
                tuple(row.get("resources", ())),
            )
            for node, row in json.loads((root / RECORD).read_text(encoding="utf-8")).items()
        }
    except FileNotFoundError:
        return {}
    except (OSError, ValueError, KeyError, TypeError, AttributeError) as error:
        message, hint = (
            "the record of the machines cannot be read",
            "restore it: cluster restore cluster --into DIR",
        )
        raise ClusterError(message, where=str(root / RECORD), why=repr(error), hint=hint) from None


def write_record(root: Path, entries: Mapping[str, Entry]) -> None:
    """Replace the record."""
    write_json(root / RECORD, {node: asdict(entry) for node, entry in entries.items()})


def write_root_module(root: Path, module: Path, settings: Opentofu) -> None:
    """Write the root module. Values reach it only as variables, because text in a module is a template."""
    root.mkdir(mode=0o700, exist_ok=True)
    variables: dict[str, Any] = {name: {} for name in ("cluster", "nodes", *settings.variables)}
    variables |= {name: {"sensitive": True} for name in settings.secret_variables}
    call = {"source": f"./{os.path.relpath(module.resolve(), root.resolve())}".replace("./../", "../", 1)}
    document = {
        "//": "Written by `cluster` at each run. Put a backend into a file of your own, such as backend.tf.",
        "variable": variables,
        "module": {"machines": call | {name: f"${{var.{name}}}" for name in variables}},
        "output": {"nodes": {"value": "${module.machines.nodes}", "sensitive": True}},
    }
    write_json(root / "main.tf.json", document)
    if not (root / ".gitignore").exists():
        (root / ".gitignore").write_text("# The state can contain secrets.\n*.tfstate*\n.terraform/\n")


def write_json(path: Path, document: object) -> None:
    """Write a file that only its owner can read, unless it has this content."""
    content = json.dumps(document, indent=1).encode() + b"\n"
    if not path.exists() or path.read_bytes() != content:
        replace(path, content)
