"""A check that the remaining nodes keep no references to removed nodes."""

from collections.abc import Iterator
from contextlib import contextmanager

from ..conftest import Stack


def addresses(stack: Stack) -> set[str]:
    """Return the addresses of the nodes in the topology."""
    return {host.address for host in stack.workspace.inventory.hosts}


@contextmanager
def leaving_no_trace(stack: Stack) -> Iterator[None]:
    """Check that no file in /etc and no firewall rule has the address of a node removed in the `with` block."""
    before = addresses(stack)
    yield
    gone = before - addresses(stack)
    assert gone
    search = f"grep -wF {' '.join(f'-e {address}' for address in gone)}"
    command = f"{search} -rIs /etc; nft list ruleset | {search}; true"
    found = {node: stack.on(node, command) for node in stack.workspace.topology.nodes}
    assert not any(found.values()), found
