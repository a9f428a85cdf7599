"""Split `ssh.jump` into its jump hosts, and build the command that connects through them with a given key."""

import shlex
from collections.abc import Sequence
from dataclasses import dataclass


@dataclass(frozen=True)
class JumpHop:
    """One jump host. If `user` or `port` is empty, ssh takes it from the user's own configuration."""

    host: str
    user: str = ""
    port: str = ""

    def __str__(self) -> str:
        host = f"[{self.host}]" if ":" in self.host else self.host
        return f"{self.user}{'@' if self.user else ''}{host}{':' if self.port else ''}{self.port}"


def jump_hops(jump: str | None) -> list[JumpHop]:
    """Return the jump hosts of a chain such as `ops@outer,inner:2222` (ssh_config(5), ProxyJump), in order."""
    hops = []
    for text in jump.split(",") if jump else ():
        user, _, place = text.removeprefix("ssh://").rpartition("@")
        host, _, port = place[1:].partition("]") if place.startswith("[") else place.partition(":")
        hops.append(JumpHop(host, user, port.removeprefix(":")))
    return hops


def proxy_command(hops: Sequence[JumpHop], key: str) -> str:
    """Return a ProxyCommand that passes these jump hosts, and logs in to each of them with the private key `key`.

    ProxyJump cannot do this, because ssh passes none of its options on to the connections to jump hosts.
    """
    command = ""
    for hop in hops:
        args = ["ssh", "-i", key, "-o", "IdentitiesOnly=yes", "-o", "BatchMode=yes", "-o", "ConnectTimeout=10"]
        args += ["-o", f"ProxyCommand={command}"] if command else []
        args += ["-l", hop.user] if hop.user else []
        args += ["-p", hop.port] if hop.port else []
        # Each ssh expands the % tokens of its whole ProxyCommand, also those that are meant for an inner ssh.
        command = shlex.join([*(arg.replace("%", "%%") for arg in args), "-W", "[%h]:%p", hop.host])
    return command
