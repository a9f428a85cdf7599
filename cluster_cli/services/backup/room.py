"""Before a run, measure the stores that get their first backup, and refuse those that would not fit."""

import json
from collections.abc import Iterator
from typing import Any

from cluster_cli.base.counts import format_size
from cluster_cli.base.errors import ClusterError
from cluster_cli.base.node_programs import program_script
from cluster_cli.contract.backed_up import file_sets, has_one_copy, shared_mount
from cluster_cli.contract.precheck import NodeOutputs, Precheck, ValidSecrets
from cluster_cli.contract.stores import Objects
from cluster_cli.topology.backup import FileSet
from cluster_cli.topology.model import Topology
from cluster_node.backup_files.sizes import ESTIMATED, UNKNOWN

MEASURING_NODES = 2  # of the nodes that share a store
NOTABLE_BYTES = 1 << 20


def arguments(topology: Topology, node: str) -> list[str]:
    """Return what a node measures."""
    stores = {
        name: store_request(topology, files)
        for name, files in file_sets(topology).items()
        if node in measuring_nodes(topology, files)
    }
    place = topology.backup.store_of(node) if topology.backup and node in topology.backup.nodes else None
    return [json.dumps({"stores": stores, "repository": place.path if place and not place.s3 else ""})]


def measuring_nodes(topology: Topology, files: FileSet) -> tuple[str, ...]:
    """Return the nodes that measure a store."""
    same_everywhere = has_one_copy(topology, files) and not shared_mount(topology, files)[1]
    return files.nodes[:MEASURING_NODES] if same_everywhere else files.nodes


def store_request(topology: Topology, files: FileSet) -> dict[str, Any]:
    """Return how a store is measured."""
    if isinstance(files, Objects):
        return {"script": program_script(files.program), "arguments": files.arguments}
    mounted = shared_mount(topology, files)[0] in files.paths
    return {"paths": files.paths, "exclude": files.exclude, "mounted": mounted}


def new_sizes(topology: Topology, outputs: NodeOutputs) -> Iterator[tuple[str, int, set[str]]]:
    """Yield the name of each store that no node offers yet, its bytes, and how they were found."""
    covered = {name for output in outputs.values() for name in output["covered"]}
    for name, files in file_sets(topology).items():
        found = [output["sizes"][name] for output in outputs.values() if name in output["sizes"]]
        if found and name not in covered:
            total = max if has_one_copy(topology, files) else sum
            yield name, total(size for size, _ in found), {way for _, way in found}


def notes(topology: Topology, outputs: NodeOutputs) -> Iterator[str]:
    """Yield what each newly covered store adds to each repository."""
    for name, size, ways in new_sizes(topology, outputs):
        if size >= NOTABLE_BYTES:
            about = "about " if ESTIMATED in ways else ""
            yield f"the first backup of {name} adds {about}{format_size(size)} before compression"
        elif ways == {UNKNOWN}:
            yield f"the size of the first backup of {name} is unknown, because it cannot be listed now"


def check_room(topology: Topology, outputs: NodeOutputs, _secrets: ValidSecrets) -> None:
    """Raise ClusterError if the newly covered stores do not fit on a backup node."""
    sizes = {name: size for name, size, _ in new_sizes(topology, outputs) if size}
    for node, output in outputs.items():
        if output["free"] is not None and sum(sizes.values()) > output["free"]:
            needs = ", ".join(f"{name} has {format_size(size)}" for name, size in sizes.items())
            raise ClusterError(
                "the first backups would not fit on the backup node",
                where=node,
                why=f"{needs}, but the repository has room for {format_size(output['free'])}",
                hint="no node was changed; enlarge that disk, set `backup.store` to a larger one or to a bucket, "
                "or set `backup: false` on a store",
            )


PRECHECK = Precheck("backup_files.sizes", arguments, check_room, notes=notes)
