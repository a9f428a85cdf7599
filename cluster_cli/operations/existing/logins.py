"""Name the logins over SSH that the cluster's settings of sshd would end, and advise how to keep each of them."""

import json
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from functools import cache

from cluster_cli.base.node_programs import sent_script
from cluster_cli.contract.host import Host
from cluster_cli.operations.existing.replaced import ReplacedService

STAGE = "ssh_trust"
# The settings of roles/ssh_trust that can end a login.
SETTINGS = {
    "AuthenticationMethods": "publickey",
    "PasswordAuthentication": "no",
    "KbdInteractiveAuthentication": "no",
    "PermitEmptyPasswords": "no",
    "PermitRootLogin": "prohibit-password",
}
# Older versions of sshd reject `AuthenticationMethods any` after the cluster's setting.
WITH_PASSWORD = "`AuthenticationMethods publickey password` and `PasswordAuthentication yes`"
BLOCK = "end /etc/ssh/sshd_config with"
KEEP_PASSWORD = f"{BLOCK} `Match User {{0}}`, {WITH_PASSWORD}"
# For each kind of loss: what would happen, and how to avoid it. {0} is the name of the account, setting or file.
LOSSES = {
    "login": (
        "user `{0}` will no longer be able to log in over SSH, because the user has a password but no key",
        f"add a key to ~{{0}}/.ssh/authorized_keys, or {KEEP_PASSWORD}",
    ),
    "password": ("user `{0}` will be able to log in over SSH only with a key, not with a password", KEEP_PASSWORD),
    "second-factor": (
        "user `{0}` will no longer be able to log in over SSH, because a Match block requires a password as well "
        "as a key",
        "add `PasswordAuthentication yes` or `KbdInteractiveAuthentication yes` to that block",
    ),
    "forwarding": (
        "user `{0}`, which has no shell, will no longer be able to forward connections over SSH",
        f"{BLOCK} `Match User {{0}}` and `AllowTcpForwarding yes`",
    ),
    "directory": (
        "users from the directory service ({0}) will no longer be able to log in over SSH with a password",
        f"give them keys, or {BLOCK} `Match Group GROUP`, {WITH_PASSWORD}",
    ),
    "method": (
        "logins over SSH with {0} will no longer work, because the cluster accepts only keys",
        f"{BLOCK} `Match Group GROUP`, and an `AuthenticationMethods` line that lists the method",
    ),
    "authority": (
        "user `{0}` will no longer be able to log in over SSH with a certificate of the CA in TrustedUserCAKeys, "
        "because the account gets the cluster's CA",
        "add that CA to ~{0}/.ssh/authorized_keys, in a line that begins with `cert-authority`",
    ),
    "host-certificate": (
        "the host certificate {0} will be replaced, so SSH clients that trust only its CA will not know this host",
        "add the host key to the known_hosts of these clients",
    ),
}
NOTICES = {"password"}  # these need no consent, because the account can still log in


@dataclass(frozen=True)
class LostLogin(ReplacedService):
    """A way to log in that would stop working.

    Attributes:
        login: The kind of loss, and the name of the account, setting or file.
    """

    login: str = ""

    @property
    def key(self) -> str:
        """The id under which the node records the user's consent. The consent covers no other account."""
        return f"{super().key} {self.login}"


@cache
def source() -> str:
    """Return the source code of the probe."""
    return sent_script("sent.existing.logins")


def request(host: Host) -> str:
    """Return the argument of the probe for a node."""
    forwarding = host.vars.get("ssh_trust_allow_tcp_forwarding", "no")
    ports = [host.vars["ansible_port"], *(row["port"] for row in host.vars.get("ssh_trust_destinations", ()))]
    settings = SETTINGS | {"AllowTcpForwarding": forwarding}
    return json.dumps({"user": host.vars["ssh_trust_user"], "settings": settings, "ports": list(map(str, ports))})


def lost_logins(node: str, losses: Sequence[Sequence[str]], accepted: Collection[str]) -> Iterator[LostLogin]:
    """Yield the logins that a node would lose, unless the user agreed to that in an earlier run.

    Args:
        losses: The output of the probe.
        accepted: The keys of the node's recorded consent.
    """
    for kind, name in losses:
        consequence, keep = (text.format(name) for text in LOSSES[kind])
        lost = LostLogin(node, "ssh", STAGE, consequence, keep, asks=kind not in NOTICES, login=f"{kind} {name}")
        if lost.key not in accepted:
            yield lost
