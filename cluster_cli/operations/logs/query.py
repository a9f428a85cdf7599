"""A query for logs, and the commands that answer it."""

from dataclasses import dataclass

from cluster_cli.nodes.ssh import quoted
from cluster_cli.operations.logs.record import FIELDS

TIMES = "use times as for journalctl(1): -1h, today, 2026-11-27 14:03:27"
READER = "python3 -I /usr/local/lib/cluster/logs"  # installed by role logs


@dataclass(frozen=True)
class Query:
    """Which log records to read.

    Attributes:
        nodes: The nodes whose records are read. If it is empty, all nodes are included.
        services: The services whose records are read. If it is empty, all services are included.
        since: The start time, in a format of journalctl(1).
        until: The end time, in the same format, or "" for no end.
        security: Whether to read only security records, such as logins.
        follow: Whether to keep reading new records.
    """

    nodes: tuple[str, ...] = ()
    services: tuple[str, ...] = ()
    since: str = "-10min"
    until: str = ""
    security: bool = False
    follow: bool = False

    def of_receiver(self) -> str:
        """Return the command for a log receiver."""
        words = [f"--since={quoted(self.since)}"]
        words += [f"--until={quoted(self.until)}"] if self.until else []
        words += [f"--node={quoted(node)}" for node in self.nodes]
        words += [f"--service={quoted(service)}" for service in self.services]
        words += ["--security"] if self.security else []
        words += ["--follow"] if self.follow else []
        return " ".join([READER, *words])

    def of_journal(self) -> str:
        """Return the command for a node's journal."""
        words = ["journalctl", "--no-pager", "-q", "-o", "json", f"--output-fields={','.join(FIELDS)}"]
        words += ["--all"]  # otherwise, a message of more than 4096 bytes is null
        words += [f"--since={quoted(self.since)}"]
        words += [f"--until={quoted(self.until)}"] if self.until else []
        words += [f"-u {quoted(service)}" for service in self.services]
        words += ["--facility=auth,authpriv"] if self.security else []
        words += ["-f", "-n", "20"] if self.follow else []
        return " ".join(words)
