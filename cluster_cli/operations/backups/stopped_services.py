"""Stop a service on all its nodes while its data is replaced."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.contract.snapshots import Snapshots
from cluster_cli.nodes import ssh
from cluster_cli.topology.backup import FileSet

SECONDS = 900.0  # a server saves its data before it stops, and loads it when it starts
# A node can have the unit installed without using it, so skip a unit that is not enabled.
COMMAND = "if systemctl is-enabled --quiet {1}; then systemctl {0} {1}; fi"


@contextmanager
def stopped(hosts: Sequence[Host], files: FileSet) -> Iterator[None]:
    """Keep the service of a snapshot file set stopped on these nodes while the `with` block runs.

    Each systemd unit is stopped on all nodes before the next unit. For a plain file set, nothing is stopped.
    Raises ClusterError if a unit does not stop or start.
    """
    units = files.units if isinstance(files, Snapshots) else ()
    try:
        for unit in units:
            raise_first(control(hosts, "stop", unit))
        yield
    finally:
        raise_first([error for unit in reversed(units) for error in control(hosts, "start", unit)])


def raise_first(errors: Sequence[ClusterError]) -> None:
    """Raise the first error, if there is any."""
    if errors:
        raise errors[0]


def control(hosts: Sequence[Host], verb: str, unit: str) -> list[ClusterError]:
    """Stop or start a unit on all nodes at the same time, and return the errors."""
    command = COMMAND.format(verb, unit)
    answers = ssh.on_all(hosts, lambda host: ssh.run(host, command, timeout=SECONDS))
    return [
        ClusterError(
            f"{unit} does not {verb}",
            where=node,
            why=answer.err.strip() or f"exit code {answer.rc}",
            hint=f"read its log: cluster logs -n {node} -s {unit}; then run the same command again",
        )
        for node, answer in answers.items()
        if answer.rc != 0
    ]
