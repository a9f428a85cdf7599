"""Describe a machine from an Ansible inventory or a Terraform state, with its SSH settings."""

from collections.abc import Iterable
from dataclasses import dataclass


@dataclass(frozen=True)
class ListedMachine:
    """A machine from an Ansible inventory or a Terraform state.

    Attributes:
        host: The host name or address to which SSH connects.
        address: The machine's own IP address, if it differs from `host`, for example behind NAT.
    """

    name: str
    host: str
    address: str = ""
    user: str = ""
    port: int | None = None
    key: str = ""
    jump: str = ""
    groups: tuple[str, ...] = ()


def ssh_config(machines: Iterable[ListedMachine]) -> str:
    """Return an ssh_config with a `Host` block for each machine. The user's own configuration is included."""
    blocks = []
    for machine in machines:
        options = {
            "HostName": machine.host,
            "User": machine.user,
            "Port": machine.port,
            "IdentityFile": f'"{machine.key}"' if machine.key else "",
            "ProxyJump": machine.jump,
        }
        lines = [f"  {name} {value}" for name, value in options.items() if value]
        blocks.append("\n".join([f"Host {machine.name}", *lines]))
    return "\n".join([*blocks, "Match all", "  Include ~/.ssh/config", "  Include /etc/ssh/ssh_config", ""])
