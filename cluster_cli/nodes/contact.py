"""First contact with the nodes: check reachability, host keys and sudo before anything is changed."""

import base64
import binascii
import hashlib
import re
import tempfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Literal

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.host import Host
from cluster_cli.nodes import sessions, ssh
from cluster_cli.render.workspace import Workspace

Verdict = Literal["ok", "unreachable", "key-changed", "key-unknown", "denied", "no-sudo", "no-python"]
QUESTION = "echo cluster-contact; command -v python3 >/dev/null || echo no-python; {sudo} || echo no-sudo"
LOGIN_SECONDS = 15
BUSY_SECONDS = 90  # for a node that accepted the login: its programs have a low priority, and it may be overloaded

NOTES = "cluster-history"  # the tag of records in a node's journal
LEAVE_NOTE = f"logger -t {NOTES} -p authpriv.notice -- {{note}} || true"


@dataclass(frozen=True)
class Contact:
    """The result of contacting a node.

    Attributes:
        why: The error message of SSH.
        pinned: The fingerprint of the host key that is stored after this contact.
        offered: The fingerprint of the key that the node presented, if it differs from the stored key.
        first: Whether this contact stored the node's key for the first time.
        out: The standard output of the node.
    """

    node: str
    verdict: Verdict
    why: str = ""
    pinned: str = ""
    offered: str = ""
    first: bool = False
    out: str = ""


def pin_given_keys(workspace: Workspace, keys: Mapping[str, tuple[str, ...]]) -> bool:
    """Add host keys from a trusted source to known_hosts. Return whether that changed the file.

    Keys of other nodes and of certificate authorities are kept.

    Args:
        keys: For each node, lines such as "ssh-ed25519 AAAA...". They replace the node's older keys.
    """
    path = workspace.paths.known_hosts
    old = path.read_text().splitlines() if path.exists() else []
    labels = {name: label(workspace.host(name)) for name in keys}
    kept = [line for line in old if line.split(" ")[0] not in set(labels.values())]
    new = kept + [f"{labels[name]} {key}" for name, lines in keys.items() for key in lines]
    if new == old:
        return False
    write(path, new)
    return True


def trust_authority(workspace: Workspace, public_keys: Sequence[str]) -> None:
    """Accept host certificates of the cluster's SSH authority, in addition to the stored keys."""
    path = workspace.paths.known_hosts
    old = path.read_text().splitlines() if path.exists() else []
    patterns = ",".join(label(host) for host in workspace.inventory.hosts)
    lines = [f"@cert-authority {patterns} {key.strip()}" for key in public_keys]
    if lines != [row for row in old if row.startswith("@cert-authority ")]:
        write(path, [*lines, *(row for row in old if not row.startswith("@cert-authority "))])


def forget_authority(workspace: Workspace) -> None:
    """Remove the SSH authority from known_hosts, for nodes that have no certificates. Stored keys are kept."""
    path = workspace.paths.known_hosts
    old = path.read_text().splitlines() if path.exists() else []
    write(path, [row for row in old if not row.startswith("@cert-authority ")])


def write(path: Path, lines: list[str]) -> None:
    """Replace a file atomically."""
    temporary = path.with_suffix(".new")
    temporary.write_text("\n".join(lines) + "\n")
    temporary.replace(path)


def label(host: Host) -> str:
    """Return the name of a node in known_hosts (sshd(8), SSH_KNOWN_HOSTS FILE FORMAT)."""
    address, port = host.vars["ansible_host"], host.vars["ansible_port"]
    return address if port == 22 else f"[{address}]:{port}"


def contact_all(workspace: Workspace, note: str, program: str) -> dict[str, Contact]:
    """Contact all nodes in parallel, and open their sessions. The host key of a new node is stored.

    Args:
        note: A record to write to the systemd journal of each node.
        program: Python code to run on the nodes in the same round trip.
    """
    given = {
        host.name: (key,)
        for host in workspace.inventory.hosts
        if (key := workspace.topology.nodes[host.name].ssh.host_key)
    }
    pin_given_keys(workspace, given)
    ssh.close_all(workspace.inventory.hosts)
    return ssh.on_all(workspace.inventory.hosts, lambda host: contact_one(workspace, host, note, program))


def contact_one(workspace: Workspace, host: Host, note: str, program: str) -> Contact:
    """Contact one node."""
    known_hosts = workspace.paths.known_hosts
    first = not fingerprints(known_hosts, host)
    options = ("StrictHostKeyChecking=accept-new",) if first and not workspace.topology.is_lab else ()
    work = f"{LEAVE_NOTE.format(note=ssh.quoted(note))}; {sessions.INTERPRETER}"
    word = f"sh -c {ssh.quoted(work)}"
    sudo = f"sudo -n {word} 2>/dev/null" if host.vars["ansible_become"] else word
    answer = sessions.begin(
        host, QUESTION.format(sudo=sudo), program, options=options, timeout=LOGIN_SECONDS, after_login=BUSY_SECONDS
    )
    pinned = fingerprints(known_hosts, host)
    offered = re.search(r"SHA256:[A-Za-z0-9+/]+", answer.err)
    return Contact(
        host.name,
        verdict_of(answer),
        error_line(answer),
        pinned=pinned[0] if pinned else "",
        offered=offered[0] if offered else "",
        first=first and bool(pinned),
        out=answer.out,
    )


def verdict_of(answer: ssh.Answer) -> Verdict:
    """Return the verdict for an answer of SSH."""
    if answer.rc == 0 and "cluster-contact" in answer.out:
        lacks: tuple[Verdict, ...] = ("no-python", "no-sudo")
        return next((lack for lack in lacks if lack in answer.out), "ok")
    return next((verdict for words, verdict in SIGNS if words in answer.err), "unreachable")


def error_line(answer: ssh.Answer) -> str:
    """Return the last line of SSH's error, without banners."""
    lines = [line.strip() for line in answer.err.splitlines() if line.strip() and "@@@" not in line]
    return lines[-1] if lines else ""


def offered_key(host: Host) -> str:
    """Return the host key that a node presents now, without trusting it; empty if there is none."""
    with tempfile.TemporaryDirectory() as folder:
        unsure = Path(folder) / "known_hosts"
        options = (f"UserKnownHostsFile={unsure}", "StrictHostKeyChecking=accept-new", "ControlPath=none")
        ssh.run(host, "true", sudo=False, options=options, timeout=LOGIN_SECONDS)
        rows = unsure.read_text().split("\n") if unsure.exists() else []
    return " ".join(rows[0].split()[1:3]) if rows else ""


def fingerprints(known_hosts: Path, host: Host) -> list[str]:
    """Return the stored fingerprints of a node in OpenSSH's SHA256 format. Authorities are ignored."""
    if not known_hosts.exists():
        return []
    rows = (line.split() for line in known_hosts.read_text().splitlines())
    return [fingerprint(row[2]) for row in rows if len(row) >= 3 and row[0] == label(host)]


def fingerprint(key: str) -> str:
    """Return the fingerprint of a base64 public key, in the format of ssh-keygen(1) -l."""
    try:
        digest = hashlib.sha256(base64.b64decode(key)).digest()
    except binascii.Error:
        return "unreadable"
    return "SHA256:" + base64.b64encode(digest).decode().rstrip("=")


def refuse_changed(contacts: Mapping[str, Contact]) -> None:
    """Raise ClusterError if a node presents another key than the stored one: it may be another machine."""
    changed = [contact for contact in contacts.values() if contact.verdict in ("key-changed", "key-unknown")]
    if not changed:
        return
    rows = [f"{row.node}: stored {row.pinned or 'none'}, presented {row.offered or 'unknown'}" for row in changed]
    raise ClusterError(
        "the host key changed" if len(changed) == 1 else f"{len(changed)} host keys changed",
        where="; ".join(rows),
        why="the machine was reinstalled, or another machine answers at its address; nothing was changed",
        hint="compare the fingerprints on the machine's console "
        f"(ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub); if they match: cluster trust {changed[0].node}",
        code=Exit.UNREACHABLE,
    )


def unusable_nodes(contacts: Mapping[str, Contact]) -> list[ClusterError]:
    """Return an error for each node that cannot be used, for other reasons than its host key."""
    bad = [row for row in contacts.values() if row.verdict not in ("ok", "key-changed", "key-unknown")]
    return [
        ClusterError(
            f"{row.node}: {WHAT[row.verdict][0]}",
            why=row.why,
            hint=WHAT[row.verdict][1].format(node=row.node),
            code=Exit.UNREACHABLE,
        )
        for row in bad
    ]


SIGNS: tuple[tuple[str, Verdict], ...] = (
    ("REMOTE HOST IDENTIFICATION HAS CHANGED", "key-changed"),
    ("Host key verification failed", "key-unknown"),
    ("Permission denied", "denied"),
    ("Too many authentication failures", "denied"),
)
WHAT: dict[Verdict, tuple[str, str]] = {
    "unreachable": (
        "does not answer",
        "check that it is running and that its address is correct, then repeat the command",
    ),
    "denied": (
        "rejects the SSH key",
        "check ssh.user and ssh.key in the topology, and the user's authorized_keys on the node",
    ),
    "no-sudo": (
        "the SSH user needs a password for sudo",
        "give it passwordless sudo, or set `ssh: {{user: root, sudo: false}}`",
    ),
    "no-python": ("has no python3, which Ansible needs", "on the node: apt-get install python3"),
}
