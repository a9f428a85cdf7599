"""Define a log query, and build the commands that run it."""

import os
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.nodes.ssh import shell_quote
from cluster_cli.operations.logs.record import JOURNAL_FIELDS, SEVERITIES, Record
from cluster_cli.topology.problems import did_you_mean
from cluster_node.base.log_index import WORD
from cluster_node.logs.words import FIELDS, matcher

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
        words: The words or phrases that a message must all have.
        fields: The values that fields must have, each as NAME=VALUE.
        count: Whether to count the records by node and service.
        use_index: Whether the receiver asks the log index first.
    """

    nodes: tuple[str, ...] = ()
    services: tuple[str, ...] = ()
    since: str = "-10min"
    until: str = ""
    security: bool = False
    follow: bool = False
    words: tuple[str, ...] = ()
    fields: tuple[str, ...] = ()
    count: bool = False
    use_index: bool = False

    def check(self) -> None:
        """Raise ClusterError if the query can never match, or contradicts itself."""
        for option, is_set in (("--until", self.until), ("--count", self.count)):
            if self.follow and is_set:
                message = f"{option} cannot be combined with --follow"
                raise ClusterError(message, hint="remove one of them", code=Exit.USAGE)
        for phrase in (phrase for phrase in self.words if not WORD.search(phrase)):
            why, hint = "a search ignores punctuation", "give letters or digits"
            raise ClusterError(f'"{phrase}" has no word', where="--word", why=why, hint=hint, code=Exit.USAGE)
        for name, _, value in (field.partition("=") for field in self.fields):
            if name not in FIELDS:
                message, hint = f'a record has no field "{name}"', did_you_mean(name, FIELDS)
            elif not value:
                message, hint = f"{name} has no value", "write NAME=VALUE, such as severity=err"
            elif name == "severity" and value not in SEVERITIES:
                message, hint = f'"{value}" is not a severity', did_you_mean(value, SEVERITIES)
            else:
                continue
            raise ClusterError(message, where="--field", hint=hint, code=Exit.USAGE)

    def matching(self, records: Iterable[Record]) -> Iterator[Record]:
        """Yield the records that have the words and fields. journalctl cannot select by them."""
        has_words, fields = matcher(self.words), [field.partition("=") for field in self.fields]
        for record in records:
            if has_words(record.message) and all(getattr(record, name) == value for name, _, value in fields):
                yield record

    def receiver_command(self) -> str:
        """Return the command that runs this query on a log receiver."""
        args = [f"--since={shell_quote(self.since)}"]
        args += [f"--until={shell_quote(self.until)}"] if self.until else []
        args += [f"--node={shell_quote(node)}" for node in self.nodes]
        args += [f"--service={shell_quote(service)}" for service in self.services]
        args += ["--security"] if self.security else []
        args += ["--follow"] if self.follow else []
        # sudo logs the command, so a search would find itself if the words were readable.
        args += [f"--hex-word={os.fsencode(phrase).hex()}" for phrase in self.words]
        args += [f"--field={shell_quote(field)}" for field in self.fields]
        args += ["--count"] if self.count else []
        args += ["--index"] if self.use_index else []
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
