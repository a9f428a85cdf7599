"""Find a group's file system, and stop the resources that use it while a restore replaces its files."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from shlex import quote

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.render.workspace import Workspace

WAIT_SECONDS = 1800


def mounting_node(workspace: Workspace, group: str, nodes: Sequence[str]) -> str:
    """Return the node that has mounted a group's file system. Raises ClusterError if there is none."""
    pacemaker = workspace.topology.pacemaker
    disk = pacemaker.groups[group].filesystem if pacemaker else None
    assert disk
    command = f"mountpoint -q {quote(disk.directory)}"
    for node, reply in ssh.on_all(map(workspace.host, nodes), lambda host: ssh.run(host, command)).items():
        if reply.rc == 0:
            return node
    raise ClusterError(f"no node has mounted {disk.directory}", where=f"group {group}", hint="see: cluster status")


@contextmanager
def service_paused(workspace: Workspace, group: str, host: Host) -> Iterator[None]:
    """Stop a group's service and further resources during the `with` block. Its file system stays mounted.

    If this process is killed, `cluster up` starts them again. Raises ClusterError.
    """
    assert workspace.topology.pacemaker
    entry = workspace.topology.pacemaker.groups[group]
    first = next(iter(entry.resources), f"{group}-service" if entry.service else "")  # the later ones follow it
    options = f'<meta_attributes id="{first}.restore" score="INFINITY">'
    stopped = f'<nvpair id="{first}.restore.target-role" name="target-role" value="Stopped"/>'

    def change(verb: str, text: str) -> None:
        command = f"cibadmin --{verb} --xml-text {quote(text)} && crm_resource --wait --timeout={WAIT_SECONDS}s"
        if first and (reply := ssh.run(host, command, timeout=WAIT_SECONDS + 60)).rc:
            hint = "see: cluster status; `cluster up` starts it again"
            raise ClusterError(f"{first} did not stop or start", where=host.name, why=reply.err.strip(), hint=hint)

    try:
        change("modify", f'<primitive id="{first}">{options}{stopped}</meta_attributes></primitive>')
        yield
    finally:
        change("delete", f"{options}</meta_attributes>")
