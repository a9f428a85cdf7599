"""Describe a machine from an Ansible inventory or a Terraform state, with its SSH settings."""

from collections.abc import Iterable
from dataclasses import dataclass, replace

from cluster_cli.contract.jump_hosts import jump_hops


@dataclass(frozen=True)
class ListedMachine:
    """A machine from an Ansible inventory or a Terraform state.

    Attributes:
        host: The host name or address to which SSH connects.
        address: The machine's own IP address, if it differs from `host`, for example behind NAT.
        notes: What the user must know about the machine, such as a setting that is not carried over.
        left_out: Why the machine cannot become a node; empty if it can.
    """

    name: str
    host: str
    address: str = ""
    user: str = ""
    port: int | None = None
    key: str = ""
    jump: str = ""
    jump_key: str = ""
    groups: tuple[str, ...] = ()
    notes: tuple[str, ...] = ()
    left_out: str = ""

    def with_notes(self, *notes: str) -> "ListedMachine":
        """Return the machine with further notes."""
        return replace(self, notes=(*self.notes, *notes))


def ssh_config(machines: Iterable[ListedMachine]) -> str:
    """Return an ssh_config with a `Host` block for each machine. The user's own configuration is included."""
    blocks = []
    for machine in machines:
        options = {
            "HostName": machine.host,
            "User": machine.user,
            "Port": machine.port,
            "IdentityFile": quoted(machine.key),
            "ProxyJump": machine.jump,
        }
        lines = [f"  {name} {value}" for name, value in options.items() if value]
        blocks.append("\n".join([f"Host {machine.name}", *lines]))
        for hop in jump_hops(machine.jump) if machine.jump_key else ():
            blocks.append(f"Host {hop.host}\n  IdentityFile {quoted(machine.jump_key)}")
    includes = ["Match all", "  Include ~/.ssh/config", "  Include /etc/ssh/ssh_config", ""]
    return "\n".join([*dict.fromkeys(blocks), *includes])


def quoted(path: str) -> str:
    """Return a path as a value in an ssh_config. An empty path stays empty."""
    escaped = path.replace("\\", "\\\\").replace('"', '\\"')
    return f'"{escaped}"' if path else ""
