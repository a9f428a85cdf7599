"""Define a log query, and build the commands that run it."""

from dataclasses import dataclass

from cluster_cli.nodes.ssh import shell_quote
from cluster_cli.operations.logs.record import JOURNAL_FIELDS

TIME_FORMAT_HINT = "use a time format of journalctl(1), such as -1h, today or 2026-11-27 14:03:27"
READER_COMMAND = "python3 -I /usr/local/lib/cluster/logs"  # installed by the role `logs`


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

    def receiver_command(self) -> str:
        """Return the command that runs this query on a log receiver."""
        args = [f"--since={shell_quote(self.since)}"]
        args += [f"--until={shell_quote(self.until)}"] if self.until else []
        args += [f"--node={shell_quote(node)}" for node in self.nodes]
        args += [f"--service={shell_quote(service)}" for service in self.services]
        args += ["--security"] if self.security else []
        args += ["--follow"] if self.follow else []
        return " ".join([READER_COMMAND, *args])

    def journal_command(self) -> str:
        """Return the command that runs this query on a node's journal."""
        args = ["journalctl", "--no-pager", "-q", "-o", "json", f"--output-fields={','.join(JOURNAL_FIELDS)}"]
        args += ["--all"]  # without this option, journalctl prints null for a message of more than 4096 bytes
        args += [f"--since={shell_quote(self.since)}"]
        args += [f"--until={shell_quote(self.until)}"] if self.until else []
        args += [f"-u {shell_quote(service)}" for service in self.services]
        args += ["--facility=auth,authpriv"] if self.security else []
        args += ["-f", "-n", "20"] if self.follow else []
        return " ".join(args)
