"""Stop a service on all its nodes while its data is replaced."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.contract.snapshots import Snapshots
from cluster_cli.nodes import ssh
from cluster_cli.topology.backup import FileSet

# A node can have the unit installed without using it, so skip a unit that is not enabled.
COMMAND = "if systemctl is-enabled --quiet {1}; then systemctl {0} {1}; fi"


@contextmanager
def service_stopped(hosts: Sequence[Host], files: FileSet) -> Iterator[None]:
    """If `files` are the snapshots of a service, stop that service on these nodes during the `with` block.

    Each systemd unit is stopped on all nodes before the next unit is stopped. For a plain file set, nothing is
    stopped. Raises ClusterError if a unit does not stop or start.
    """
    units, seconds = (files.units, files.unit_seconds) if isinstance(files, Snapshots) else ((), 0)
    try:
        for unit in units:
            raise_first(control_unit(hosts, "stop", unit, seconds))
        yield
    finally:
        raise_first([error for unit in reversed(units) for error in control_unit(hosts, "start", unit, seconds)])


def raise_first(errors: Sequence[ClusterError]) -> None:
    """Raise the first error, if there is any."""
    if errors:
        raise errors[0]


def control_unit(hosts: Sequence[Host], verb: str, unit: str, seconds: float) -> list[ClusterError]:
    """Stop or start a unit on all nodes at the same time, and return the errors."""
    command = COMMAND.format(verb, unit)
    replies = ssh.on_all(hosts, lambda host: ssh.run(host, command, timeout=seconds))
    return [
        ClusterError(
            f"{unit} failed to {verb}",
            where=node,
            why=reply.err.strip() or f"exit code {reply.rc}",
            hint=f"read its log: cluster logs -n {node} -s {unit}; then run the same command again",
        )
        for node, reply in replies.items()
        if reply.rc != 0
    ]
