"""Run a job on a backup node, and pass it a request through a file on that node."""

import json
from collections.abc import Mapping
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.control.backup_nodes import Notify, run_unit, ssh_run

REQUESTS_DIR = "/var/lib/cluster-backup/requests"
# A shell command that stores the request, and prints either the stored file or the error.
WRITE_COMMAND = (
    f"{{{{ install -d -o mysql -g mysql -m 700 {REQUESTS_DIR} && cat > {REQUESTS_DIR}/{{0}}.json "
    f"&& chown mysql: {REQUESTS_DIR}/{{0}}.json; }}}} 2>&1 && cat {REQUESTS_DIR}/{{0}}.json"
)
FILE_NAMES = {"restore": "{}", "find": "{}-find"}  # the name of the request file for each job; {} is the database
MAX_ATTEMPTS = 2


def run_request(
    host: Host, verb: str, database: str, request: Mapping[str, Any], notify: Notify
) -> dict[str, Any]:
    """Store a request on a backup node, run the job that reads it, and return a result like that of `run_unit`.

    An earlier, interrupted command may have started the job already. In that case, wait for the job to finish.
    If the job handled a request equal to `request`, use its result. If it handled a different request, run the job
    again. Raises ClusterError if the request cannot be stored.
    """
    for _ in range(MAX_ATTEMPTS):
        write_request(host, FILE_NAMES[verb].format(database), request)
        outcome = run_unit(host, verb, database, notify)
        if not outcome["ok"] or outcome["result"].pop("request") == request:
            return outcome
    reason = "the node ran another request at the same time; run the same command again"
    return {"ok": False, "why": reason, "result": None}


def write_request(host: Host, name: str, request: Mapping[str, Any]) -> None:
    """Store a request on the node. Raises ClusterError if the stored file differs from the request."""
    text = json.dumps(request)
    stored = ssh_run(host, WRITE_COMMAND.format(name), stdin=text)
    if stored != text:
        raise ClusterError(
            f"{host.name} did not accept the request",
            where=f"{REQUESTS_DIR}/{name}.json",
            why=stored.strip()[-300:] or "the file could not be written",
            hint="fix the cause, then run the same command again",
        )
