"""Define what a service adds to the shared steps of `cluster site switch` and `cluster site promote`."""

from abc import abstractmethod
from collections.abc import Iterable

from cluster_cli.contract.site_reports import Reports
from cluster_cli.control.commands import Site
from cluster_cli.control.live import Live
from cluster_cli.control.sites.nodes import site_pair


class LiveSite(Live):
    """One site of a pair. In each method, this site is the one that is about to become active."""

    @abstractmethod
    def check_switch(self, reports: Reports) -> tuple[str, ...]:
        """Return further lines for the plan of a switch. Raises ClusterError if the switch is not possible."""

    @abstractmethod
    def catch_up(self, reports: Reports) -> Reports:
        """Wait until so little is left to copy that a switch is quick. Return the newest reports."""

    @abstractmethod
    def describe_backlog(self, reports: Reports) -> str:
        """Return a phrase that describes the changes that this site has not applied yet."""

    @abstractmethod
    def describe_loss(self, reports: Reports) -> tuple[str, ...]:
        """Return lines about what this site has received, and what it would lack after a promotion."""

    @abstractmethod
    def start_command(self, site: str) -> str:
        """Return the command that starts a site of the pair whose nodes are running."""

    @abstractmethod
    def recovery_hint(self, reports: Reports) -> str:
        """Return advice on how to start this site if it has no healthy members."""

    @abstractmethod
    def hook_variables(self) -> dict[str, str]:
        """Return the environment variables that describe this site (docs/how-to/second-site.md)."""


def pair_site[S: LiveSite](live: S, data_nodes: Iterable[str]) -> Site[S]:
    """Return a site of a pair, at the location of its data nodes."""
    locations = {live.workspace.topology.nodes[node].site for node in data_nodes}
    return Site(live, locations.pop() if len(locations) == 1 else None, site_pair(live))
