"""Issue SSH certificates to operators, and record them in access.jsonl, next to the topology.

The file has one JSON object per line, and contains no secrets. Each entry is written before the certificate file
is, so that no certificate exists without an entry.
"""

import json
import os
import secrets as csprng
from collections.abc import Iterator, Sequence
from dataclasses import asdict, dataclass
from datetime import UTC, datetime, timedelta
from pathlib import Path

from cryptography.hazmat.primitives.serialization import load_ssh_public_identity

from cluster_cli.base.current_user import current_session
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.nodes.contact import fingerprint
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.access.operator_key import ssh_authority_of
from cluster_cli.security.access.ssh_authority import operator_terms
from cluster_cli.services.access.variables import principal
from cluster_cli.topology.problems import did_you_mean

TIMESTAMP_FORMAT = "%Y%m%dT%H%M%SZ"


@dataclass(frozen=True)
class Grant:
    """An issued certificate.

    Attributes:
        key: The fingerprint of the certified key.
        since: The start of the validity period, in ISO 8601 and UTC.
        until: The end of the validity period, in the same format.
        by: The user who issued the certificate.
    """

    id: str
    operator: str
    role: str
    key: str
    since: str
    until: str
    by: str

    def has_expired(self, now: datetime) -> bool:
        """Return whether the certificate has expired."""
        return datetime.fromisoformat(self.until) <= now

    def state(self, revoked: Sequence[str], now: datetime) -> str:
        """Return "good", "revoked" or "expired". An expired certificate does not need to be revoked."""
        if self.has_expired(now):
            return "expired"
        return "revoked" if self.id in revoked or self.key in revoked else "good"


def read_grants(path: Path) -> list[Grant]:
    """Return all issued certificates, oldest first. Raises ClusterError if a line cannot be read."""
    if not path.is_file():
        return []
    return list(parse_lines(path))


def parse_lines(path: Path) -> Iterator[Grant]:
    """Yield the entries of the file."""
    for number, line in enumerate(path.read_text(encoding="utf-8").splitlines(), 1):
        try:
            yield Grant(**json.loads(line))
        except (ValueError, TypeError):
            raise ClusterError(
                "the list of issued certificates cannot be read",
                where=f"{path}:{number}",
                hint="restore this line from a backup of the file, or remove it if it is incomplete",
            ) from None


def issue_certificate(
    workspace: Workspace, name: str, key: Path, lifetime: timedelta, now: datetime | None = None
) -> tuple[Grant, Path]:
    """Issue a certificate for operator `name` and the public key in file `key`.

    Return the new entry of access.jsonl, and the path of the certificate.

    Raises ClusterError if there is no such operator, or if the file is not a public key.
    """
    now = (now or datetime.now(UTC)).replace(microsecond=0)
    operator = workspace.topology.access.operators.get(name)
    if operator is None:
        hint = did_you_mean(name, workspace.topology.access.operators)
        raise ClusterError(
            f'there is no operator "{name}"',
            where=f"{workspace.paths.topology}: access.operators",
            hint=hint
            or f"add the operator to the topology: access: {{operators: {{{name}: {{role: operator}}}}}}",
            code=Exit.USAGE,
        )
    key_text = read_public_key(key)
    entry = Grant(
        id=f"{name}-{now.strftime(TIMESTAMP_FORMAT)}-{csprng.token_hex(3)}",
        operator=name,
        role=operator.role,
        key=fingerprint(key_text.split()[1]),
        since=now.isoformat(),
        until=(now + lifetime).isoformat(),
        by=str(current_session()["who"]),
    )
    terms = operator_terms(principal(name), lifetime, forwarding=operator.role == "admin")
    certificate = ssh_authority_of(workspace).certificate("", key_text, terms, entry.id, now)
    append_line(workspace.paths.grants, json.dumps(asdict(entry)))
    target = key.with_name(f"{key.name.removesuffix('.pub')}-cert.pub")
    target.write_text(certificate + "\n")
    return entry, target


def read_public_key(path: Path) -> str:
    """Return the public key in a file. Raises ClusterError if no certificate can be issued for it."""
    try:
        text = path.read_text(encoding="utf-8").strip()
    except (OSError, UnicodeDecodeError) as error:
        reason = getattr(error, "strerror", None) or "it is not text"
        hint = "use a file that contains a public key, such as ~/.ssh/id_ed25519.pub"
        raise ClusterError(f"{path} cannot be read", why=reason, hint=hint, code=Exit.USAGE) from None
    if "PRIVATE KEY" in text:
        message, hint = f"{path} is a private key, which must stay secret", f"use the public key: --key {path}.pub"
        raise ClusterError(message, hint=hint, code=Exit.USAGE)
    if text.startswith("sk-"):  # cryptography would certify it as an ordinary key, which no client can use
        hint = "list it in the topology under access.operators.NAME.keys"
        raise ClusterError(f"{path} is a hardware key, which cannot be certified", hint=hint, code=Exit.USAGE)
    try:
        load_ssh_public_identity(text.encode())
    except Exception as error:  # cryptography raises several types for an invalid key
        hint = "create a key with `ssh-keygen -t ed25519`, and use its .pub file"
        raise ClusterError(f"{path} is not a public SSH key", why=str(error), hint=hint, code=Exit.USAGE) from None
    return text


def append_line(path: Path, line: str) -> None:
    """Append a line, and flush it to the disk."""
    with path.open("a", encoding="utf-8") as file:
        file.write(line + "\n")
        file.flush()
        os.fsync(file.fileno())


def entries_to_revoke(workspace: Workspace, target: str, now: datetime | None = None) -> list[str]:
    """Return the entries to add to `access.revoked`. `target` is a certificate ID, an operator or a node."""
    now = now or datetime.now(UTC)
    revoked, grants = workspace.topology.access.revoked, read_grants(workspace.paths.grants)
    if target in {row.id for row in grants}:
        entries = [target]
    elif target in workspace.topology.nodes:
        entries = entries_of_node(workspace, target)
    elif target in workspace.topology.access.operators or target in {row.operator for row in grants}:
        entries = [row.id for row in grants if row.operator == target and not row.has_expired(now)]
        if not entries:
            raise ClusterError(
                f"{target} has no valid certificate",
                hint=f"to revoke keys listed in the topology, remove {target} from it, then run `cluster up`",
                code=Exit.USAGE,
            )
    else:
        choices = [*workspace.topology.access.operators, *(row.id for row in grants), *workspace.topology.nodes]
        raise ClusterError(
            f'"{target}" is not a certificate, operator or node',
            hint=f"{did_you_mean(target, choices)}; `cluster access` shows the full list",
            code=Exit.USAGE,
        )
    return [entry for entry in entries if entry not in revoked]


def entries_of_node(workspace: Workspace, name: str) -> list[str]:
    """Return the certificate ID and the host keys to revoke for a node, for example after it was stolen."""
    from cluster_cli.nodes.contact import fingerprints

    host = workspace.host(name)
    return [str(host.vars["ssh_trust_key_id"]), *fingerprints(workspace.paths.known_hosts, host)]
