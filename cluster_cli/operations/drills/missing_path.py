"""Add a path that does not exist to a file set. The real files stay unchanged."""

import re

from cluster_cli.nodes import ssh
from cluster_cli.operations.drills.fault import Request, Victim
from cluster_cli.operations.drills.node_fault import ImpossibleError
from cluster_cli.topology.backup import FILES_PORT

PATH = "/cluster-drill-missing"
UNIT, SETTINGS = "cluster-backup-files", "/etc/cluster/backup-files.json"
RESTART = f"systemctl restart {UNIT}; until ss -Hltn sport = :{FILES_PORT} | grep -q .; do sleep 0.1; done"
RUNNING_JOBS = "systemctl list-units --state=activating --plain --no-legend 'cluster-backup@files:*'"


def with_missing_path(victim: Victim) -> dict[str, Request]:
    """Return the request for each node of the file set. It restarts the service that sends the node's files.

    Raises ImpossibleError if that could interrupt a running backup.
    """
    for node in victim.target.nodes:
        if running := ssh.run(victim.workspace.host(node), RUNNING_JOBS).out.split():
            why = f"{running[0]} is running; repeat the drill when it has ended"
            raise ImpossibleError("the fault could not be injected", where=node, why=why)
    name = victim.target.name.partition("/")[2]
    edits = {SETTINGS: [rf'"{re.escape(name)}": \[(?=\s*"/)', rf'\g<0>"{PATH}",']}
    request = {"fault": "replace", "edits": edits, "units": [UNIT], "then": ["sh", "-c", RESTART]}
    return dict.fromkeys(victim.target.file_nodes, request)
