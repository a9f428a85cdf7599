"""Change the network interfaces of a node with two scripts: one applies the change, one rolls it back.

systemd runs both scripts, because the SSH connection of this module may break during the change. A timer starts
the rollback. If the node loses power before the change is confirmed, a unit starts the rollback at the next boot.
A token file identifies the pending change. Confirming the change removes that file, so the timer does nothing.
"""

import contextlib
import io
import os
import re
import shlex
import tarfile
import time
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.cluster.core.plugins.module_utils import (
    interfaces,
    network_rollback,
    text_files,
)

OLD_ARCHIVE, NEW_ARCHIVE = (
    os.path.join(network_rollback.FOLDER, "before.tar"),
    os.path.join(network_rollback.FOLDER, "after.tar"),
)
APPLY_SCRIPT = os.path.join(network_rollback.FOLDER, "apply")
APPLY_RESULT = "/run/cluster/network-applied"
NETWORKD = "/etc/systemd/network"
# Files that `cluster` writes. Their names sort before the file names that the distribution and netplan use.
CLUSTER_FILES = re.compile(r"05-cluster-.+\.(network|netdev)")


class Change:
    """A change of interfaces.

    Attributes:
        rows: The wanted interfaces.
        files: The new text of each configuration file, by path; None for a file to remove.
        managers: For each interface that `cluster` takes over, the program that currently manages it.
    """

    def __init__(
        self, rows: Sequence[Mapping[str, Any]], files: Mapping[str, str | None], managers: Mapping[str, str]
    ) -> None:
        self.rows, self.files, self.managers = rows, files, managers
        self.names = [row["name"] for row in rows]
        self.networkd_was_running = interfaces.is_networkd_running()

    def changed_devices(self) -> list[str]:
        """Return the bonds and VLANs that changed or were removed. VLANs come first, because they use bonds."""
        paths = [path for path in self.files if path.endswith(".netdev")]
        names = {os.path.basename(path).removeprefix("05-cluster-").removesuffix(".netdev") for path in paths}
        vlans = [row["name"] for row in self.rows if row["kind"] == "vlan"]
        return sorted(names, key=lambda name: (name not in vlans, name))

    def apply_commands(self, misconfigured: Collection[str]) -> Iterator[str]:
        """Yield the commands that apply the change.

        `misconfigured` lists the interfaces that have the right configuration file but not the right state.
        """
        existing = [
            name for name in self.changed_devices() if os.path.exists(os.path.join(interfaces.SYSFS_NET, name))
        ]
        for name, manager in sorted(self.managers.items()):
            if manager == "ifupdown":
                yield f"ifdown --force {name} || true"
        yield from extract_commands(NEW_ARCHIVE, [path for path, text in self.files.items() if text is None])
        yield from (f"ip link delete {name}" for name in existing)
        if "NetworkManager" in self.managers.values():
            yield "nmcli general reload"
        yield "systemctl enable --quiet systemd-networkd"
        if existing or not self.networkd_was_running:
            yield "systemctl restart systemd-networkd"
        else:
            yield "networkctl reload"
            yield from (f"networkctl reconfigure {name}" for name in misconfigured)

    def rollback_commands(self) -> Iterator[str]:
        """Yield the commands that restore the previous state of the interfaces.

        The rollback script runs these commands after it has restored the configuration files.
        """
        addresses = interfaces.addresses()
        yield from (f"ip link delete {name} || true" for name in self.changed_devices())
        yield (
            "systemctl restart systemd-networkd"
            if self.networkd_was_running
            else "systemctl disable --now systemd-networkd"
        )
        if "NetworkManager" in self.managers.values():
            yield "nmcli general reload || true"
        for name in self.names:
            if not os.path.exists(os.path.join(interfaces.SYSFS_NET, name)) or interfaces.networkd_state(name)[1]:
                continue  # the interface does not exist, or networkd manages it again
            yield f"ip address flush dev {name}; ip link set {name} up"
            if self.managers.get(name) == "ifupdown":
                yield f"ifup --force {name}"
            yield from (f"ip address replace {address} dev {name}" for address in addresses.get(name, ()))
            yield from (f"ip route replace {' '.join(route)}" for route in interfaces.routes(name))

    def write_scripts(self, token: str, misconfigured: Collection[str]) -> None:
        """Write both scripts, and archives of the new and the previous files."""
        existing = [path for path in self.files if os.path.exists(path)]
        with create_archive(OLD_ARCHIVE) as before:
            for path in existing:
                before.add(path)
        with create_archive(NEW_ARCHIVE) as after:
            for path, text in self.files.items():
                if text is not None:
                    add_text(after, path, text)
        restore = extract_commands(OLD_ARCHIVE, [path for path in self.files if path not in existing])
        text_files.write(
            network_rollback.SCRIPT, network_rollback.rollback_script(restore, self.rollback_commands())
        )
        text_files.write(APPLY_SCRIPT, apply_script(token, self.apply_commands(misconfigured)))


def apply_script(token: str, lines: Iterable[str]) -> str:
    """Return a script that stops at the first error, and writes the exit code and the output to a file."""
    body = "\n".join(lines)
    return (
        f"# usage: sh apply\nsaid=$(exec 2>&1; set -e\n{body}\n)\n"
        f"printf '%s %s\\n%s\\n' {token} $? \"$said\" >{APPLY_RESULT}.new "
        f"&& mv {APPLY_RESULT}.new {APPLY_RESULT}\n"
    )


@contextlib.contextmanager
def create_archive(path: str) -> Iterator[tarfile.TarFile]:
    """Create a tar archive of files with absolute paths, owners and modes. The archive is written atomically."""
    with open(path + ".new", "wb") as file:
        with tarfile.open(fileobj=file, mode="w") as handle:
            yield handle
        file.flush()
        os.fsync(file.fileno())  # the rollback needs the archive after a power failure
    os.rename(path + ".new", path)


def add_text(handle: tarfile.TarFile, path: str, text: str) -> None:
    """Add a file with this text to an archive."""
    content = text.encode("utf-8", "surrogateescape")
    member = tarfile.TarInfo(path.lstrip("/"))
    member.size, member.mode, member.mtime = len(content), 0o644, time.time()
    handle.addfile(member, io.BytesIO(content))


def extract_commands(archive_path: str, removed: Sequence[str]) -> list[str]:
    """Return the commands that extract an archive to / and remove other files."""
    return [
        f"tar -C / --no-overwrite-dir -xf {archive_path}",
        *([shlex.join(["rm", "-f", *removed])] if removed else []),
    ]
