"""Simulate a network partition between the sites of a lab, with an nftables table on each node.

The rules are copied to the nodes with podman or docker, so that stopped nodes get them too. A systemd unit loads
the rules at boot. The rules and the unit are stored outside /etc and /usr/local, so that `cluster up` does not
mistake them for manual changes.
"""

from collections.abc import Callable, Collection, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor

from cluster_cli.base.errors import ClusterError
from cluster_cli.providers.containers.command import error_text
from cluster_cli.providers.containers.lab import PARALLEL_NODES, Lab
from cluster_cli.services.distance import CUT_TABLE, LIST_CUTS_COMMAND, cut_comment, cut_sites
from cluster_cli.topology.model import Topology
from cluster_cli.topology.site_addresses import addresses_at, site_names

RULES_FILE = "/var/lib/cluster-cut.nft"
UNIT_FILE = "/usr/lib/systemd/system/cluster-cut.service"
BOOT_LINK = "/usr/lib/systemd/system/sysinit.target.wants/cluster-cut.service"
UNIT_TEXT = f"""# Written by `cluster site cut` and `cluster site reconnect`.
[Unit]
Description=Drop packets between the sites of a lab that are cut off
DefaultDependencies=no
After=nftables.service
Before=sysinit.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/sbin/nft -f {RULES_FILE}
"""
HOOKS = {"prerouting": "saddr", "output": "daddr"}  # maps each hook to the field with the peer's address
PRIORITY = -310  # runs before connection tracking, the firewall, and the delay that the role `distance` adds


def nft_script(topology: Topology, node: str, isolated_sites: Collection[str]) -> str:
    """Return an nft(8) script that replaces a node's table. If no packets must be dropped, it deletes the table.

    Args:
        isolated_sites: All sites that are cut off.
    """
    lines = [f"table {CUT_TABLE}", f"delete table {CUT_TABLE}"]
    if dropped := list(dropped_addresses(topology, node, isolated_sites)):
        lines.append(f"table {CUT_TABLE} {{")
        for hook, field in HOOKS.items():
            lines += [f" chain {hook} {{", f"  type filter hook {hook} priority {PRIORITY};"]
            lines += [f"  ip {field} {{ {', '.join(peers)} }} drop {cut_comment(site)}" for site, peers in dropped]
            lines.append(" }")
        lines.append("}")
    return "\n".join(lines) + "\n"


def dropped_addresses(
    topology: Topology, node: str, isolated_sites: Collection[str]
) -> Iterator[tuple[str, list[str]]]:
    """Yield each isolated site, with the addresses that the node must not reach while that site is cut off."""
    own_site = topology.nodes[node].site
    others = [site for site in site_names(topology) if site != own_site] if own_site else []
    for site in sorted(isolated_sites):
        unreachable = [other for other in others if site in (own_site, other)]
        if unreachable:
            yield site, [address for other in unreachable for address in addresses_at(topology, other)]


def current_cuts(lab: Lab) -> set[str]:
    """Return the sites that are cut off, according to the running nodes."""
    running = [node for node, state in lab.states().items() if state == "running"]
    outputs = in_parallel(lambda node: lab.exec(node, ["sh", "-c", LIST_CUTS_COMMAND]).stdout, running)
    return set(cut_sites("\n".join(outputs)))


def set_cuts(lab: Lab, topology: Topology, isolated_sites: Collection[str]) -> dict[str, str]:
    """Cut these sites off, and reconnect all other sites. Return the state of each node that is not running.

    A stopped node loads the rules when it boots. Raises ClusterError if a running node cannot load the rules.
    """
    states = {node: state for node, state in lab.states().items() if node in topology.nodes}

    def store(node: str) -> None:
        lab.copy_to(
            node,
            {RULES_FILE: nft_script(topology, node, isolated_sites), UNIT_FILE: UNIT_TEXT},
            links={BOOT_LINK: UNIT_FILE},
        )

    in_parallel(store, states)
    # Loading is a separate step, so that all nodes change at nearly the same time.
    running = [node for node, state in lab.states().items() if state == "running" and node in states]
    in_parallel(lambda node: load_rules(lab, node), running)
    return {node: state for node, state in states.items() if node not in running}


def load_rules(lab: Lab, node: str) -> None:
    """Load the stored rules on a node. Raises ClusterError if that fails, unless the node has just stopped."""
    result = lab.exec(node, ["nft", "-f", RULES_FILE])
    if result.returncode and lab.states().get(node) == "running":
        raise ClusterError(
            "the packet filter between the sites could not be changed",
            where=node,
            why=error_text(result),
            hint="repeat the command; `cluster status` shows which sites are cut off",
        )


def in_parallel[T](work: Callable[[str], T], nodes: Iterable[str]) -> list[T]:
    """Run `work` for all nodes in parallel, and return the results."""
    with ThreadPoolExecutor(PARALLEL_NODES) as pool:
        return list(pool.map(work, nodes))
