"""Reach virtual machines by SSH, also before they are set up, and after they have left the topology.

A new machine's host key is stored only after the cluster's key has logged in and cloud-init has finished. So a
stored key also says that the first boot is over, and the key of another machine at that address is never stored.
"""

import shlex
import socket
import tempfile
from collections.abc import Callable, Sequence
from pathlib import Path
from threading import Event

from cluster_cli.base.attempts import attempts
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.connection import SSH_PORT, Access, connection_vars, path_option, ssh_settings
from cluster_cli.contract.host import Host
from cluster_cli.nodes import contact, ssh
from cluster_cli.providers.interface import Notify
from cluster_cli.render.workspace import Workspace

HostKeys = tuple[str, ...]
BOOT_SECONDS = 600  # until SSH answers
CLOUD_INIT_SECONDS = 1800  # an image may install its updates at the first boot
CLOUD_INIT_STATUS = "if command -v cloud-init >/dev/null; then cloud-init status || true; fi"
UNFINISHED = ("status: running", "status: not run", "status: not started")
OWN_CONNECTION = "ControlPath=none"


class Guests:
    """The machines of a cluster, as SSH sees them. Setting `cancelled` ends all waits."""

    def __init__(self, workspace: Workspace) -> None:
        self.workspace = workspace
        self.cancelled = Event()

    def host(self, node: str, address: str) -> Host:
        """Return the SSH settings of a machine. A node that has left the topology gets the defaults."""
        topology = self.workspace.topology
        if node not in topology.nodes:
            topology = topology.model_copy(update={"nodes": {node: topology.node_defaults}})
        variables = connection_vars(topology, Access.from_paths(self.workspace.paths), node, address)
        return Host(node, address, (), variables)

    def is_known(self, node: str, address: str) -> bool:
        """Return whether the machine's host key is stored."""
        return bool(contact.fingerprints(self.workspace.paths.known_hosts, self.host(node, address)))

    def store_keys(self, node: str, address: str, keys: HostKeys) -> None:
        """Replace the stored host keys of a machine. Without keys, the machine is forgotten."""
        path, host = self.workspace.paths.known_hosts, self.host(node, address)
        label, old = contact.known_hosts_name(host), path.read_text().splitlines() if path.exists() else []
        new = [line for line in old if line and line.split(" ")[0] != label] + [f"{label} {key}" for key in keys]
        if new != old:
            contact.write_atomically(path, new)
            ssh.close_all([host])

    def is_taken(self, node: str, address: str) -> bool:
        """Return whether an SSH server answers at a new node's address.

        Behind a jump host, only a machine whose host key is stored is asked.
        """
        topology = self.workspace.topology
        settings = ssh_settings(topology, topology.nodes[node])
        if settings.jump or settings.host:
            return self.is_known(node, address) and self.run(node, address, ["true"]).rc == 0
        try:
            with socket.create_connection((address, SSH_PORT), timeout=2) as connection:
                return connection.recv(4) == b"SSH-"
        except OSError:
            return False

    def run(self, node: str, address: str, argv: Sequence[str]) -> Outcome:
        """Run a program as root."""
        result = ssh.run(self.host(node, address), shlex.join(argv), timeout=120)
        return Outcome(result.rc, result.out, result.err)

    def wait_for_ssh(self, node: str, address: str) -> None:
        """Wait until a machine whose key is stored answers. The caller's next contact reports a wrong key."""
        host = self.host(node, address)
        for _ in attempts(BOOT_SECONDS, 2):
            result = ssh.run(host, "true", sudo=False, options=[OWN_CONNECTION])
            if result.reached or contact.classify_result(result) != "unreachable" or self.cancelled.is_set():
                return
        raise no_login_error(host, contact.error_line(result))

    def first_contact(self, node: str, address: str, reported: Callable[[], HostKeys], notify: Notify) -> HostKeys:
        """Wait for the end of a machine's first boot, and return its host keys.

        Args:
            reported: Returns the keys that the platform knows by now. If there are any, no other is accepted.
        """
        host = self.host(node, address)
        self.wait_for_cloud_init(host, reported, notify)
        # Ask the platform again: a machine may report its keys in the last step of cloud-init.
        expected = reported()
        result, presented = log_in(host, expected)
        if result.rc:
            raise no_login_error(host, contact.error_line(result))
        source = "from the provider" if expected else "accepted at the first contact"
        notify(node, f"host key {source}: {contact.fingerprint(presented[0].split()[1])}")
        return presented

    def wait_for_cloud_init(self, host: Host, reported: Callable[[], HostKeys], notify: Notify) -> None:
        """Wait until the SSH user can log in, and cloud-init has ended."""
        for seconds in (BOOT_SECONDS, CLOUD_INIT_SECONDS):
            for _ in attempts(seconds, 3):
                result, _keys = log_in(host, reported())
                if self.cancelled.is_set():
                    raise KeyboardInterrupt
                if result.rc == 0 and not any(state in result.out for state in UNFINISHED):
                    if "status: error" in result.out:
                        notify(host.name, "cloud-init reported an error; see /var/log/cloud-init.log on the node")
                    return
                if result.rc == 0 and seconds == BOOT_SECONDS:
                    notify(host.name, "waiting for cloud-init")
                    break
            else:
                raise no_login_error(host, contact.error_line(result) or "cloud-init has not finished")


def log_in(host: Host, expected: HostKeys) -> tuple[ssh.CommandResult, HostKeys]:
    """Ask a machine for the status of cloud-init. Also return `expected`, or else the key that it presented."""
    with tempfile.TemporaryDirectory() as folder:
        known_hosts = Path(folder) / "known_hosts"
        known_hosts.write_text("".join(f"{contact.known_hosts_name(host)} {key}\n" for key in expected))
        checking = f"StrictHostKeyChecking={'yes' if expected else 'accept-new'}"
        options = [path_option("UserKnownHostsFile", known_hosts), checking, OWN_CONNECTION, "UpdateHostKeys=no"]
        result = ssh.run(host, CLOUD_INIT_STATUS, options=options, timeout=60)
        return result, tuple(" ".join(line.split()[1:3]) for line in known_hosts.read_text().splitlines())


def no_login_error(host: Host, reason: str) -> ClusterError:
    """Return the error for a machine that is running, but cannot be used."""
    return ClusterError(
        f"the machine runs, but {host.vars['ansible_user']} cannot use it at {host.vars['ansible_host']}",
        where=host.name,
        why=reason,
        hint="look at the machine's console. Its image needs cloud-init and an SSH server, and this machine must "
        "reach its network, or have `ssh.jump`. Then repeat the command",
        code=Exit.UNREACHABLE,
    )
