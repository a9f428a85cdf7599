"""Validate the topology's section `runners`."""

from collections.abc import Iterator

from cluster_cli.contract.connection import ssh_settings
from cluster_cli.topology.model import Topology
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
