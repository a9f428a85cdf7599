"""A machine in an Ansible inventory or a Terraform state, with its SSH settings."""

from collections.abc import Iterable
from dataclasses import dataclass


@dataclass(frozen=True)
class Listed:
    """A machine from a list.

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


def ssh_config(machines: Iterable[Listed]) -> str:
    """Return an ssh_config with a `Host` block for each machine. The user's own configuration is included."""
    blocks = []
    for each in machines:
        rows = {
            "HostName": each.host,
            "User": each.user,
            "Port": each.port,
            "IdentityFile": f'"{each.key}"' if each.key else "",
            "ProxyJump": each.jump,
        }
        lines = [f"  {name} {value}" for name, value in rows.items() if value]
        blocks.append("\n".join([f"Host {each.name}", *lines]))
    return "\n".join([*blocks, "Match all", "  Include ~/.ssh/config", "  Include /etc/ssh/ssh_config", ""])
