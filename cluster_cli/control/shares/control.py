"""The commands for file shares, and the parts of a change of site that are specific to them."""

from collections.abc import Iterator

from cluster_cli.base.durations import short_duration
from cluster_cli.contract.site_reports import Reports
from cluster_cli.control.commands import Control, Site
from cluster_cli.control.plan import refusal_error
from cluster_cli.control.shares import copies
from cluster_cli.control.shares.live import LiveShare
from cluster_cli.control.sites import promote, switch
from cluster_cli.control.sites.nodes import describe_nodes, site_pair
from cluster_cli.control.sites.site import LiveSite, pair_site
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.shares.status import nfs_virtual_ip
from cluster_cli.topology.site_pairs import share_pairs


class ShareSite(LiveShare, LiveSite):
    """One site of a share that has two."""

    def check_switch(self, reports: Reports) -> tuple[str, ...]:
        if reports.record.moving:
            return ()
        if reports.delay(self.name) is None:
            message = f"{self.name} has no complete copy of the files yet"
            hint = f"to wait for the copy: cluster site rejoin {self.name}"
            raise refusal_error(message, "state of the nodes:", hint, describe_nodes(reports))
        duration = short_duration(reports.copy_seconds(self.name))
        return (f"writes will pause for a final copy; the last copy took {duration}",)

    def catch_up(self, reports: Reports) -> Reports:
        return copies.copy_latest_changes(self, reports)

    def describe_backlog(self, _reports: Reports) -> str:
        return "the last changes to copy"

    def start_command(self, _site: str) -> str:
        return "cluster up"

    def recovery_hint(self, _reports: Reports) -> str:
        return "start the site's nodes, then run: cluster up"

    def describe_loss(self, reports: Reports) -> tuple[str, ...]:
        old_site, delay = reports.pair.other(self.name), reports.delay(self.name)
        if delay is None:
            return (f"missing: everything that {old_site} has written since {self.name} last accepted writes",)
        return (
            f"missing: the changes at {old_site} since the last complete copy, "
            f"which began {short_duration(delay)} ago",
        )

    def hook_variables(self) -> dict[str, str]:
        return {
            "CLUSTER_SHARE": site_pair(self).first,
            "CLUSTER_ACTIVE": self.name,
            "CLUSTER_ADDRESS": nfs_virtual_ip(self.workspace.topology, self.share),
        }


def share_sites(workspace: Workspace) -> Iterator[Site[ShareSite]]:
    """Yield both sites of each share that has two."""
    for name in (name for pair in share_pairs(workspace.topology).values() for name in pair.sites):
        live = ShareSite(name, workspace.topology.shares[name], workspace)
        yield pair_site(live, live.share.nodes)


SHARES = Control[LiveShare, ShareSite](
    LiveShare.kind,
    sites=share_sites,
    site_commands={"site-switch": switch, "site-promote": promote, "site-rejoin": copies},
)
