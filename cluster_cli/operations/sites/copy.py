"""Replace the data of a site with a copy from the active site.

One node, the "seed", receives the copy while its server keeps running. Then all servers of the receiving site
are stopped, and their data is moved aside. The other nodes get the data from the seed. During a copy,
the nodes keep a note with the name of the seed and the start time.
"""

import time
from collections.abc import Sequence

from cluster_cli.base.counts import size
from cluster_cli.contract.site_reports import REPORTS, Reports
from cluster_cli.databases.background import run_with_progress
from cluster_cli.databases.live import Live
from cluster_cli.databases.plan import refused
from cluster_cli.operations.backups.stages import mark_new_history, start_full_backups
from cluster_cli.operations.sites.nodes import evidence, pair, step, wait_until
from cluster_cli.topology.database_copies import backed_up
from cluster_node.sites.decisions import preferred

COPY_SECONDS = 86400.0
FOLLOW_SECONDS = 60.0


def copy_site(live: Live, reports: Reports, *, afresh: bool = False) -> None:
    """Copy the data of the active site to the passive site `live`, or finish an interrupted copy."""
    seed = replace_data(live, reports, afresh=afresh)
    live.tell(seed, "sends the data to the other nodes")
    live.apply(live.database.voters, {})
    if live.name in backed_up(live.workspace.topology):
        start_full_backups(live)
    for node in live.database.standby:
        live.tell("", f"the standby on {node} needs the new data too: cluster rejoin {node} {live.name}")


def replace_data(live: Live, reports: Reports, *, afresh: bool = False) -> str:
    """Start one node with the data of the active site, and return that node.

    An interrupted copy is continued. It starts over if `afresh` is set, or if the seed node has been rebuilt.
    Nodes that do not run cluster-sites.service are left out: they are new, and have no data.
    """
    nodes, notes = [node for node in live.nodes if node in reports.states], reports.notes_at(live.nodes)
    seed = next((node for node, note in notes.items() if note["seed"] == node and not afresh), None)
    if seed:
        began = notes[seed]["began"]
    else:
        seed, began = nodes[0], time.strftime("%Y%m%dT%H%M%S", time.gmtime())
        fetch(live, reports, seed)
    start_seed(live, nodes, seed, began)
    return seed


def fetch(live: Live, reports: Reports, seed: str) -> None:
    """Copy the data to the seed from the active site's least preferred node, which rarely takes the writes."""
    active = reports.record.active
    members = preferred([state for state in reports.at(active) if state.member and state.owns_history])
    if not members:
        hint = f"start it, then run the same command again; see: cluster recover {active} --dry-run"
        raise refused(f"{active} cannot send a copy to {live.name}", "it is not working:", hint, evidence(reports))
    source = members[-1].node

    def show_progress() -> None:
        if (received := live.run(seed, f"cat {REPORTS}/copy-progress").out.strip()).isdigit():
            live.tell(seed, f"{size(int(received))} received from {source}")

    result = run_with_progress(
        lambda: step(live, seed, "fetch", pair(live).first, source, seconds=COPY_SECONDS), show_progress
    )
    live.tell("", f"{seed} has received {size(result['bytes'])} from {source}")


def start_seed(live: Live, nodes: Sequence[str], seed: str, began: str) -> None:
    """Stop all servers, move their data aside, and start the seed on the copy. Every step can be repeated."""
    name = pair(live).first
    if arbiter := live.database.arbiter:
        live.run(arbiter, "systemctl stop garb", seconds=60)  # the arbiter would keep the old group alive
    live.tell(seed, "stopping the servers")
    live.on_all(nodes, lambda node: step(live, node, "stop", name, seed, began))
    if live.name in backed_up(live.workspace.topology):
        mark_new_history(live, f"a copy of {pair(live).other(live.name)}", seed)
    aside = live.on_all(nodes, lambda node: step(live, node, "put", name, "seed" if node == seed else "other"))
    live.tell("", f"the previous data is in {aside[seed]['aside']} on each node of {live.name}")
    live.tell(seed, "starts with the copy")
    step(live, seed, "begin", name)
    live.on_all([node for node in nodes if node != seed], lambda node: step(live, node, "release", name))
    step(live, seed, "release", name)  # last, because the seed's note is needed to continue an interrupted copy


def wait_until_following(live: Live, reports: Reports) -> None:
    """Wait until a site follows the active one. Raises ClusterError with the reason if it does not."""
    active = pair(live).other(live.name)

    def follows(now: Reports) -> bool:
        return bool(now.receiver(live.name)) and not now.record.alone and now.delay(live.name) is not None

    reports = wait_until(live, reports, follows, FOLLOW_SECONDS, lambda _: "starting replication")
    if not reports.receiver(live.name):
        why = f"{reports.problem(live.name) or 'replication does not start'}:"
        hint = f"cluster logs -s cluster-sites; then again: cluster site rejoin {live.name}"
        raise refused(f"{live.name} does not follow {active}", why, hint, evidence(reports))
    live.tell("", f"{live.name} follows {active}{'' if follows(reports) else ', but is still catching up'}")
