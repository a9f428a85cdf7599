"""Stop a service on all its nodes while its data is replaced."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.contract.snapshots import Snapshots
from cluster_cli.contract.stores import DataStore
from cluster_cli.nodes import ssh
from cluster_cli.topology.backup import FileSet

# A node can have the unit installed without using it, so skip a unit that is not enabled.
COMMAND = "if systemctl is-enabled --quiet {1}; then systemctl {0} {1}; fi"


@contextmanager
def service_stopped(hosts: Sequence[Host], files: FileSet) -> Iterator[None]:
    """If `files` are a store of a service, stop its units on these nodes during the `with` block.

    Each systemd unit is stopped on all nodes before the next unit is stopped. For a plain file set, nothing is
    stopped. Raises ClusterError if a unit does not stop or start.
    """
    if not isinstance(files, DataStore):
        yield
        return
    units, seconds = files.units, files.unit_seconds
    try:
        for unit in units:
            raise_first(control_unit(hosts, "stop", unit, seconds))
        if isinstance(files, Snapshots) and files.after_stop:
            raise_first(run_on_all(hosts, files.after_stop, f"{files.name} failed to stop", units[0], seconds))
        yield
    finally:
        raise_first([error for unit in reversed(units) for error in control_unit(hosts, "start", unit, seconds)])
    if isinstance(files, Snapshots) and files.after_start:
        raise_first(run_on_all(hosts, files.after_start, f"{files.name} failed to start", units[0], seconds))


def raise_first(errors: Sequence[ClusterError]) -> None:
    """Raise the first error, if there is any."""
    if errors:
        raise errors[0]


def control_unit(hosts: Sequence[Host], verb: str, unit: str, seconds: float) -> list[ClusterError]:
    """Stop or start a unit on all nodes at the same time, and return the errors."""
    return run_on_all(hosts, COMMAND.format(verb, unit), f"{unit} failed to {verb}", unit, seconds)


def run_on_all(hosts: Sequence[Host], command: str, failure: str, unit: str, seconds: float) -> list[ClusterError]:
    """Run a command on all nodes at the same time, and return the errors. They refer to the log of `unit`."""
    replies = ssh.on_all(hosts, lambda host: ssh.run(host, command, timeout=seconds))
    return [
        ClusterError(
            failure,
            where=node,
            why=reply.err.strip() or f"exit code {reply.rc}",
            hint=f"read its log: cluster logs -n {node} -s {unit}; then run the same command again",
        )
        for node, reply in replies.items()
        if reply.rc != 0
    ]
