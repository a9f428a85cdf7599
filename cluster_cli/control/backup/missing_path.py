"""Add a nonexistent path to a set of files that is backed up. The real files stay unchanged."""

import re

from cluster_cli.control.faults import ImpossibleFaultError, Request, Victim
from cluster_cli.nodes import ssh
from cluster_cli.topology.backup import FILES_PORT

MISSING_PATH = "/cluster-drill-missing"
UNIT, SETTINGS_FILE = "cluster-backup-files", "/etc/cluster/backup-files.json"
RESTART = f"systemctl restart {UNIT}; until ss -Hltn sport = :{FILES_PORT} | grep -q .; do sleep 0.1; done"
RUNNING_JOBS = "systemctl list-units --state=activating --plain --no-legend 'cluster-backup@files:*'"


def with_missing_path(victim: Victim) -> dict[str, Request]:
    """Return a fault request for each node of the file set.

    The request adds the nonexistent path, and restarts the service that provides the node's files for backups.
    Raises ImpossibleFaultError if the restart could interrupt a running backup.
    """
    for node in victim.target.nodes:
        if running := ssh.run(victim.workspace.host(node), RUNNING_JOBS).out.split():
            reason = f"{running[0]} is running; repeat the drill when it has ended"
            raise ImpossibleFaultError("the fault could not be injected", where=node, why=reason)
    name = victim.target.name.partition("/")[2]
    edits = {SETTINGS_FILE: [rf'"{re.escape(name)}": \[(?=\s*"/)', rf'\g<0>"{MISSING_PATH}",']}
    request = {"fault": "replace", "edits": edits, "units": [UNIT], "then": ["sh", "-c", RESTART]}
    return dict.fromkeys(victim.target.file_nodes, request)
