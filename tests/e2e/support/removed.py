"""A check that the remaining nodes keep no references to removed nodes."""

from collections.abc import Iterable, Iterator
from contextlib import contextmanager

from ..conftest import Stack


def addresses(stack: Stack) -> set[str]:
    """Return the addresses of the nodes in the topology."""
    return {host.address for host in stack.workspace.inventory.hosts}


def search_command(addresses: Iterable[str]) -> str:
    """Return a shell command that searches /etc and the firewall rules for the addresses."""
    grep = f"grep -wF {' '.join(f'-e {address}' for address in addresses)}"
    return f"{grep} -rIs /etc; nft list ruleset | {grep}; true"


@contextmanager
def leaving_no_trace(stack: Stack) -> Iterator[None]:
    """After the block has removed nodes, check that their addresses are gone from /etc and the firewall rules."""
    before = addresses(stack)
    yield
    removed = before - addresses(stack)
    assert removed
    matches = {node: stack.on(node, search_command(removed)) for node in stack.workspace.topology.nodes}
    assert not any(matches.values()), matches
