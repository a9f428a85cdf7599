"""The parts of a change of site that are specific to databases."""

from collections.abc import Iterator

from cluster_cli.base.counts import count
from cluster_cli.base.durations import short_duration
from cluster_cli.contract.site_reports import Reports
from cluster_cli.control.commands import Site
from cluster_cli.control.database.fence_file import is_fenced
from cluster_cli.control.database.live import LiveDatabase
from cluster_cli.control.database.modes import get_mode
from cluster_cli.control.plan import refusal_error
from cluster_cli.control.sites.nodes import site_pair, wait_until
from cluster_cli.control.sites.site import LiveSite, pair_site
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.database.status import client_addresses
from cluster_cli.topology.databases import DATABASE_PORT
from cluster_cli.topology.site_pairs import pairs
from cluster_node.mysql import positions

MAX_LAG_SECONDS = 2.5  # a site counts as caught up if it has no backlog and lags by at most this many seconds
ROUND_SECONDS = 30.0
MAX_SHARE_LEFT = 0.9  # a site makes progress if a round leaves at most this share of its backlog


class DatabaseSite(LiveDatabase, LiveSite):
    """One site of a database that has two."""

    def check_switch(self, reports: Reports) -> tuple[str, ...]:
        other = reports.pair.other(self.name)
        sites = (self, LiveDatabase(other, self.workspace.topology.databases[other], self.workspace))
        for site in filter(is_fenced, sites):
            hint = f"cluster db unfence {site.name}"
            raise refusal_error(f"{site.name} is fenced", "a switch would allow writes again", hint)
        return ()

    def describe_backlog(self, reports: Reports) -> str:
        return f"{count(reports.backlog(self.name) or 0, 'transaction')} to apply"

    def start_command(self, site: str) -> str:
        return f"{get_mode(self).recovery_command} {site}"

    def recovery_hint(self, reports: Reports) -> str:
        command = self.start_command(self.name)
        if reports.states_at(self.name):
            return command
        return f"start the site's nodes (in a lab, with `cluster up`), then run: {command}"

    def catch_up(self, reports: Reports) -> Reports:
        """Wait for as long as the backlog keeps shrinking. Meanwhile, clients still write to the other site."""

        def is_caught_up(current: Reports) -> bool:
            delays = (state.delay for state in current.states_at(self.name) if state.backlog == 0)
            return any(delay is not None and delay <= MAX_LAG_SECONDS for delay in delays)

        while True:
            before = reports.backlog(self.name)
            reports = wait_until(self, reports, is_caught_up, ROUND_SECONDS, self.describe_backlog)
            if is_caught_up(reports):
                return reports
            after = reports.backlog(self.name)
            if not before or after is None or after > before * MAX_SHARE_LEFT:
                reason = (
                    f"it still has {self.describe_backlog(reports)}, and has made little or no progress "
                    f"in the last {ROUND_SECONDS:g} s; nothing was changed"
                )
                hint = "wait until there are fewer writes; see: cluster status"
                raise refusal_error(f"{self.name} lags behind", reason, hint)

    def describe_loss(self, reports: Reports) -> tuple[str, ...]:
        states, old_site = reports.states_at(self.name), reports.pair.other(self.name)
        received = [state.receiver.received for state in states if state.receiver]
        position = positions.combine([*(state.position for state in states), *received])
        lines = [f"{self.name} has received everything up to {position or 'the beginning'}"]
        delay = reports.delay(self.name)
        silent_seconds = min((state.silence for state in states if state.silence is not None), default=None)
        if delay is None or silent_seconds is None:
            return (
                *lines,
                f"missing: unknown, because {old_site} has not reported since the services of {self.name} started",
            )
        backlog, estimate = (
            count(reports.backlog(self.name) or 0, "transaction"),
            short_duration(max(1.0, delay - silent_seconds)),
        )
        lines.append(
            f"the last contact with {old_site} was {short_duration(silent_seconds)} ago; "
            f"{self.name} was {backlog} behind"
        )
        return (*lines, f"missing: about {estimate} of writes before that contact, and all writes after it")

    def hook_variables(self) -> dict[str, str]:
        topology = self.workspace.topology
        balancer = topology.load_balancers.get(self.database.through or "")
        node, node_port = (
            (balancer.nodes[0], self.database.ports.write) if balancer else (self.nodes[0], DATABASE_PORT)
        )
        direct_address = f"{self.host(node).address}:{node_port}"  # for a site without a virtual IP
        address, _, port = client_addresses(topology, self.database).get("write", direct_address).rpartition(":")
        return {
            "CLUSTER_DATABASE": site_pair(self).first,
            "CLUSTER_ACTIVE": self.name,
            "CLUSTER_ADDRESS": address,
            "CLUSTER_PORT": port,
        }


def database_sites(workspace: Workspace) -> Iterator[Site[DatabaseSite]]:
    """Yield both sites of each database that has two."""
    for name in (name for pair in pairs(workspace.topology).values() for name in pair.sites):
        live = DatabaseSite(name, workspace.topology.databases[name], workspace)
        yield pair_site(live, live.nodes)
