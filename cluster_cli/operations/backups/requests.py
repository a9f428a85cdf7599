"""Send a request to a backup node, and run the job that reads it there."""

import json
from collections.abc import Mapping
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.operations.backups.nodes import Notify, run_unit, ssh_run

REQUESTS = "/var/lib/cluster-backup/requests"
# A shell command that stores the request, and prints either the stored file or the error.
WRITE = (
    f"{{{{ install -d -o mysql -g mysql -m 700 {REQUESTS} && cat > {REQUESTS}/{{0}}.json "
    f"&& chown mysql: {REQUESTS}/{{0}}.json; }}}} 2>&1 && cat {REQUESTS}/{{0}}.json"
)
FILES = {"restore": "{}", "find": "{}-find"}  # by job
TRIES = 2


def run_request(host: Host, verb: str, database: str, request: Mapping[str, Any], tell: Notify) -> dict[str, Any]:
    """Store a request on a backup node, run the job that reads it, and return a result like that of `run_unit`.

    If an interrupted command left the job running, wait for the job to end. Its result is used only if it had the
    same request; otherwise the job is run again. Raises ClusterError if the request cannot be stored.
    """
    for _ in range(TRIES):
        write_request(host, FILES[verb].format(database), request)
        row = run_unit(host, verb, database, tell)
        # Nodes that were not updated yet do not return the request.
        if not row["ok"] or row["result"].pop("request", request) == request:
            return row
    why = "the node ran another request at the same time; run the same command again"
    return {"ok": False, "why": why, "result": None}


def write_request(host: Host, name: str, request: Mapping[str, Any]) -> None:
    """Store a request on the node. Raises ClusterError if the stored file differs from the request."""
    text = json.dumps(request)
    stored = ssh_run(host, WRITE.format(name), stdin=text)
    if stored != text:
        raise ClusterError(
            f"{host.name} did not accept the request",
            where=f"{REQUESTS}/{name}.json",
            why=stored.strip()[-300:] or "the file could not be written",
            hint="fix the cause, then run the same command again",
        )
