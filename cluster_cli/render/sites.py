"""Find the services that stop if all nodes of one site fail."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from itertools import permutations

from cluster_cli.base.counts import count
from cluster_cli.render.cluster import cluster_of
from cluster_cli.services.database.frontends import READ, WRITE
from cluster_cli.services.shares.frontends import NAME as NFS
from cluster_cli.topology.model import Topology
from cluster_cli.topology.site_pairs import all_pairs, balancers_of, pairs, share_pair_of


@dataclass(frozen=True)
class SiteRisk:
    """A service that would have too few nodes if one site failed.

    Attributes:
        service: The kind and name of the service, for example "database main".
        remaining: The number of the service's nodes outside the site. Nodes without a site count as outside.
        needed: The number of nodes that the service needs.
    """

    site: str
    service: str
    remaining: int
    needed: int

    def __str__(self) -> str:
        reason = "all its nodes are there"
        if self.remaining:
            reason = f"it needs {count(self.needed, 'node')}, and has {self.remaining} elsewhere"
        return f"{self.service} stops if site {self.site} fails: {reason}"


def site_risks(topology: Topology) -> list[SiteRisk]:
    """Return the services that each site's failure would stop. With fewer than two sites, the list is empty."""
    sites = sorted({node.site for node in topology.nodes.values() if node.site})
    if len(sites) < 2:
        return []
    # A service can have several groups of nodes, each with its own risk. Keep only the risk of the last group. The
    # last group has the nodes that vote in the service's quorum, so its risk best explains why the service stops.
    risks = {(risk.site, risk.service): risk for site in sites for risk in risks_of_site(topology, site)}
    return list(risks.values())


def risks_of_site(topology: Topology, site: str) -> Iterator[SiteRisk]:
    """Yield a risk for each node group that would become too small for its service if this site failed.

    Skip a service if its counterpart at another site can take over.
    """
    lost = {name for name, node in topology.nodes.items() if node.site == site}
    risks = [
        SiteRisk(site, group.title, remaining, group.needed)
        for group in cluster_of(topology).members()
        if (remaining := len(set(group.nodes) - lost)) < group.needed <= len(group.nodes)
    ]
    stopped = {risk.service for risk in risks}
    covered = {service for service, other in counterparts(topology) if other not in stopped}
    yield from (risk for risk in risks if risk.service not in covered)


def counterparts(topology: Topology) -> Iterator[tuple[str, str]]:
    """Yield (service, counterpart) for each service whose counterpart at another site can take over.

    If a database or a share has two sites, its instances at the two sites are counterparts. A load balancer at one
    of these sites has the load balancer at the other site as its counterpart, but only if every service behind it
    is a two-site database or a two-site share.
    """
    two_site_frontends = {f"{name}-{kind}" for name in pairs(topology) for kind in (WRITE, READ)}
    for pair in all_pairs(topology):
        yield from permutations((f"{pair.kind} {site}" for site in pair.sites), 2)
        balancers = nfs_balancers(topology, pair.sites) if pair.is_share else balancers_of(topology, pair.first)
        for balancer, other in permutations(balancers, 2):
            single_site_shares = [name for name in topology.shares if not share_pair_of(topology, name)]
            frontends = set(topology.load_balancers[balancer].frontends) - {NFS}
            if frontends <= two_site_frontends and balancer not in nfs_balancers(topology, single_site_shares):
                yield f"load balancer {balancer}", f"load balancer {other}"


def nfs_balancers(topology: Topology, shares: Iterable[str]) -> tuple[str, ...]:
    """Return the load balancers through which clients mount these shares."""
    nfs_settings = (topology.shares[name].nfs for name in shares)
    return tuple(dict.fromkeys(nfs.through for nfs in nfs_settings if nfs))
