"""Fill the log index again from the receivers' files."""

import time
from collections.abc import Callable, Sequence

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.host import Host
from cluster_cli.contract.log_search import search_nodes
from cluster_cli.control.logs.shipping import shipper_status
from cluster_cli.nodes import ssh
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.opensearch.variables import PROGRAM
from cluster_node.base.log_index import ENDPOINT

Reporter = Callable[[str], None]
PAUSE_SECONDS, REPORT_SECONDS = 2, 20
STALL_SECONDS = 120  # without progress; longer than the shipper's longest pause


def refill(workspace: Workspace, receivers: Sequence[Host], report: Reporter) -> None:
    """Make all receivers send their logs again, and wait for them. Raises ClusterError."""
    if not (nodes := search_nodes(workspace.topology)):
        hint = "add `logs.search` to the topology, and run `cluster up`"
        raise ClusterError("the cluster has no log index", hint=hint, code=Exit.USAGE)
    generation = start([workspace.host(node) for node in nodes])
    report("# the receivers send their logs again, even if you press Ctrl-C; searches read the files meanwhile")
    for host in receivers:
        wait_for_receiver(host, generation, report)
        report(f"# the index has all records of {host.name}")


def start(hosts: list[Host]) -> str:
    """Start the refill on the first node that can, and return its generation."""
    reasons = []
    for host in hosts:
        result = ssh.run(host, f"{PROGRAM} refill", timeout=180)
        if result.rc == 0:
            return result.out.strip().strip('"')
        reasons.append(f"{host.name}: {result.err.strip()}")
    hint = "start the nodes that are down, or replace them; see: cluster status"
    raise ClusterError("the log index cannot be refilled", why="; ".join(reasons), hint=hint)


def wait_for_receiver(host: Host, generation: str, report: Reporter) -> None:
    """Wait until a receiver has reached the end of its files. Raises ClusterError if it makes no progress."""
    cutoff, sent = 0.0, None
    moved = reported = time.monotonic()
    while time.monotonic() - moved < STALL_SECONDS:
        now, status = shipper_status(host)
        cutoff, row = cutoff or now, status.get(ENDPOINT, {})
        if row.get("generation") == generation:
            if row["until"] >= cutoff:
                return
            if row["sent"] != sent:
                sent, moved = row["sent"], time.monotonic()
        if time.monotonic() - reported > REPORT_SECONDS:
            reported = time.monotonic()
            report(
                f"# {host.name}: {row.get('error') or ('still sending' if row else 'its shipper does not answer')}"
            )
        time.sleep(PAUSE_SECONDS)
    raise ClusterError(
        f"{host.name} has sent nothing to the index for {STALL_SECONDS} s",
        why="it continues by itself when it can",
        hint=f"see: cluster logs -n {host.name} -s cluster-log-shipper",
    )
