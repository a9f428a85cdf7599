"""Tell a first start of OpenSearch from a later one. Usage: opensearch-history STEP.

look HOME     print whether this node has been in a cluster of several, and whether it runs the software in HOME
first-start   let this node take part in forming a cluster, until the step `joined`
joined        record that this node is in a cluster

With the setting `cluster.initial_cluster_manager_nodes`, a majority of empty nodes forms a new cluster, which no
member of the former one can join. So the unit adds that setting only while the file FIRST_START exists.
"""

from pathlib import Path

from cluster_node.base.commands import command_output, systemctl
from cluster_node.base.steps import run_step
from cluster_node.opensearch.main import status

UNIT, DATA = "cluster-opensearch", Path("/var/lib/cluster-opensearch")
FIRST_START, JOINED = "first-start", "several/joined"


def runs(home: str) -> bool:
    """Return whether the server runs the software in a directory."""
    process = systemctl("show", "-P", "MainPID", UNIT).stdout.strip()
    return f"{home}/" in command_output("cat", f"/proc/{process}/cmdline")


def look(home: str) -> dict[str, bool]:
    """Return what the role needs to know. The server of a single node has no directory `several`."""
    joined = (DATA / JOINED).exists() or ((DATA / JOINED).parent.exists() and status({})["state"] == "member")
    return {"joined": joined, "recorded": (DATA / JOINED).exists(), "runs": runs(home)}


def first_start() -> None:
    """Create FIRST_START. A server that is waiting without it is stopped, and the role starts it again."""
    DATA.mkdir(mode=0o700, exist_ok=True)
    if not (DATA / FIRST_START).exists():
        systemctl("stop", UNIT)
        (DATA / FIRST_START).touch()


def joined() -> None:
    """Replace FIRST_START with a mark among the data, which is lost together with them."""
    (DATA / FIRST_START).unlink(missing_ok=True)
    (DATA / JOINED).touch()


def main() -> None:
    """Execute the step that the command line names."""
    run_step(__doc__, {"look": look, "first-start": first_start, "joined": joined})
