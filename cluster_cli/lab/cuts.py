"""Cut sites of a lab off from each other, with an nftables table on each node.

The container engine copies the rules to the nodes, which also works for stopped nodes. A unit loads them at boot.
The files are outside /etc and /usr/local, so `cluster up` does not take them for manual changes.
"""

from collections.abc import Callable, Collection, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import TypeVar

from cluster_cli.base.errors import ClusterError
from cluster_cli.lab.command import error_text
from cluster_cli.lab.lab import PARALLEL_NODES, Lab
from cluster_cli.services.distance import CUT_TABLE, LIST_CUTS, cut_comment, cut_sites
from cluster_cli.topology.model import Topology
from cluster_cli.topology.site_addresses import addresses_at, site_names

T = TypeVar("T")
RULES = "/var/lib/cluster-cut.nft"
UNIT = "/usr/lib/systemd/system/cluster-cut.service"
AT_BOOT = "/usr/lib/systemd/system/sysinit.target.wants/cluster-cut.service"
UNIT_TEXT = f"""# Written by `cluster site cut` and `cluster site reconnect`.
[Unit]
Description=Drop packets between the sites of a lab that are cut off
DefaultDependencies=no
After=nftables.service
Before=sysinit.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/sbin/nft -f {RULES}
"""
HOOKS = {"prerouting": "saddr", "output": "daddr"}  # maps each hook to the field with the peer's address
PRIORITY = -310  # before the delay of role distance, connection tracking and the firewall


def rules(topology: Topology, node: str, cut: Collection[str]) -> str:
    """Return the input for nft(8) that replaces a node's table. With nothing to drop, only delete the table.

    Args:
        cut: All sites that are cut off.
    """
    lines = [f"table {CUT_TABLE}", f"delete table {CUT_TABLE}"]
    if dropped := list(dropped_addresses(topology, node, cut)):
        lines.append(f"table {CUT_TABLE} {{")
        for hook, field in HOOKS.items():
            lines += [f" chain {hook} {{", f"  type filter hook {hook} priority {PRIORITY};"]
            lines += [f"  ip {field} {{ {', '.join(peers)} }} drop {cut_comment(site)}" for site, peers in dropped]
            lines.append(" }")
        lines.append("}")
    return "\n".join(lines) + "\n"


def dropped_addresses(topology: Topology, node: str, cut: Collection[str]) -> Iterator[tuple[str, list[str]]]:
    """Yield each site in `cut`, with the addresses that its cut makes unreachable for the node."""
    own = topology.nodes[node].site
    others = [site for site in site_names(topology) if site != own] if own else []
    for site in sorted(cut):
        unreachable = [other for other in others if site in (own, other)]
        if unreachable:
            yield site, [address for other in unreachable for address in addresses_at(topology, other)]


def current_cuts(lab: Lab) -> set[str]:
    """Return the sites that are cut off, according to the running nodes."""
    running = [node for node, state in lab.states().items() if state == "running"]
    listed = in_parallel(lambda node: lab.exec(node, ["sh", "-c", LIST_CUTS]).stdout, running)
    return set(cut_sites("\n".join(listed)))


def set_cuts(lab: Lab, topology: Topology, cut: Collection[str]) -> dict[str, str]:
    """Cut these sites off, and connect all others. Return the state of each node that is not running.

    Such a node gets the change when it boots. Raises ClusterError if a running node cannot load the rules.
    """
    states = {node: state for node, state in lab.states().items() if node in topology.nodes}

    def store(node: str) -> None:
        lab.copy_to(node, {RULES: rules(topology, node, cut), UNIT: UNIT_TEXT}, links={AT_BOOT: UNIT})

    in_parallel(store, states)
    # Loading is a separate step, so that all nodes change at nearly the same time.
    running = [node for node, state in lab.states().items() if state == "running" and node in states]
    in_parallel(lambda node: load(lab, node), running)
    return {node: state for node, state in states.items() if node not in running}


def load(lab: Lab, node: str) -> None:
    """Load the stored rules on a node. Raises ClusterError if that fails, unless the node has just stopped."""
    done = lab.exec(node, ["nft", "-f", RULES])
    if done.returncode and lab.states().get(node) == "running":
        raise ClusterError(
            "the packet filter between the sites could not be changed",
            where=node,
            why=error_text(done),
            hint="repeat the command; `cluster status` shows which sites are cut off",
        )


def in_parallel(work: Callable[[str], T], nodes: Iterable[str]) -> list[T]:
    """Run `work` for all nodes in parallel, and return the results."""
    with ThreadPoolExecutor(PARALLEL_NODES) as pool:
        return list(pool.map(work, nodes))
