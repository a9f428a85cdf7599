"""Report in `cluster status` when the SSH certificates of the nodes expire."""

import re
from collections.abc import Iterator
from datetime import datetime

from cluster_cli.contract.document import Document
from cluster_cli.contract.status import QueryResults, Status, StatusProblem
from cluster_cli.contract.successors import MAX_NOTICE
from cluster_cli.topology.model import Topology

PART = "ssh_certificates"
# The certificate with which a node logs in to others is issued together with this one.
QUERY = "TZ=UTC ssh-keygen -Lf /etc/ssh/ssh_host_ed25519_key-cert.pub | grep Valid:"


def expiry_times(answers: QueryResults) -> dict[str, str]:
    """Return when each node's certificate expires. Nodes that report none are left out."""
    found = {node: re.search(r" to (\S+)", outcome.stdout) for node, outcome in answers.for_query(PART).items()}
    return {node: f"{match[1]}+00:00" for node, match in found.items() if match}


def problems(_: Topology, document: Document) -> Iterator[StatusProblem]:
    """Yield a problem for each certificate that expires soon."""
    for node, expires in SSH_STATUS.of(document).items():
        if datetime.fromisoformat(expires) - datetime.fromisoformat(document["at"]) < MAX_NOTICE:
            yield StatusProblem(f"{node}: its SSH certificates are valid only until {expires[:10]}", "cluster up")


SSH_STATUS: Status[dict[str, str]] = Status(PART, lambda *_: {PART: QUERY}, expiry_times, problems)
