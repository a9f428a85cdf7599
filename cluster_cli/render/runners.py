"""Validate the topology's section `runners`."""

import os
from collections.abc import Iterator
from pathlib import Path

from cluster_cli.contract.connection import ssh_settings
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.model import Topology
from cluster_cli.topology.playbook_files import is_large, used_files
from cluster_cli.topology.problems import Problem


def check_runners(topology: Topology) -> Iterator[Problem]:
    """Report runners that could not reach the nodes, or that share a machine."""
    if not topology.runners:
        return
    if topology.traits.creates_nodes:
        message = f"runners cannot create nodes, as the provider `{topology.provider}` does"
        yield Problem(("runners",), message, "remove `runners`, or use `provider: existing`")
        return
    if keyless := [name for name, node in topology.nodes.items() if not ssh_settings(topology, node).key]:
        message = f"runners cannot use your SSH agent, and {keyless[0]} has no key file"
        yield Problem(("runners",), message, "set `ssh.key` to a private key without a passphrase")
    owners = {str(node.address): f"the node {name}" for name, node in topology.nodes.items()}
    for name, runner in topology.runners.items():
        if runner.address in owners:
            message = f"{runner.address} is also the address of {owners[runner.address]}"
            yield Problem(("runners", name, "address"), message, "give each of the runners a machine of its own")
        owners[runner.address] = f"the runner {name}"


def check_job_files(topology: Topology, path: Path) -> Iterator[Problem]:
    """Report local files that a runner's job cannot carry. `path` is the topology file."""
    if not topology.runners:
        return
    for name, playbook in topology.playbooks.items():
        for large in filter(is_large, used_files(resolve_path(path, playbook.file), path)):
            message = f"a runner's job cannot carry {os.path.relpath(large, path.parent)}, which exceeds 1 MB"
            hint = "let the playbook download it, and move it away from the playbook"
            yield Problem(("playbooks", name, "file"), message, hint)
