"""The disk image of a virtual machine with its own kernel. The image is built once from Debian packages."""

import hashlib
import os
import shutil
import subprocess
from collections.abc import Sequence
from pathlib import Path

from cluster_cli.base.paths import cache_dir
from cluster_cli.providers.containers.apt_sources import apt_options, host_sources
from cluster_cli.providers.containers.recipe import DEFAULT_SUITE, DPKG_OPTIONS

PACKAGES = (
    *("systemd-sysv", "udev", "dbus", "linux-image-cloud-amd64", "kmod", "ifupdown", "iproute2", "netbase"),
    *("openssh-server", "sudo", "python3", "python3-apt", "procps", "ca-certificates", "nftables"),
    *("auditd", "logrotate", "rsyslog", "rsyslog-relp", "python3-cryptography"),
)
# The script lets ifupdown manage the first network interface, like a normal installation of Debian.
SETUP_SCRIPT = r"""set -eu
rm -f /etc/ssh/ssh_host_*
cat >/etc/systemd/system/host-key.service <<'UNIT'
[Unit]
Before=ssh.service
ConditionPathExists=!/etc/ssh/ssh_host_ed25519_key
[Service]
Type=oneshot
ExecStart=/usr/bin/ssh-keygen -q -t ed25519 -N "" -f /etc/ssh/ssh_host_ed25519_key
[Install]
WantedBy=multi-user.target
UNIT
systemctl enable host-key.service
systemctl mask systemd-networkd-wait-online.service
systemctl mask apt-daily.timer apt-daily-upgrade.timer e2scrub_all.timer fstrim.timer
echo /dev/vda / ext4 rw,relatime 0 1 >/etc/fstab
echo machine >/etc/hostname
: >/etc/machine-id
mkdir -p -m 700 /root/.ssh
echo "$1" >/root/.ssh/authorized_keys
cat >/etc/network/interfaces <<'TEXT'
auto lo
iface lo inet loopback

auto enp0s4
iface enp0s4 inet static
    address 10.89.134.31/24
TEXT
"""


def ensure_image(kind: str = "machine", extra_packages: Sequence[str] = (), extra_commands: str = "") -> Path:
    """Return the directory that contains base.qcow2, vmlinuz, initrd.img and an SSH key named `key`.

    Args:
        kind: The name of the image. A new image replaces older images of the same kind.
        extra_packages: Additional packages to preinstall, because the machine cannot reach a package mirror.
        extra_commands: Additional shell commands that finish the image.
    """
    packages, setup_script = (*PACKAGES, *extra_packages), SETUP_SCRIPT + extra_commands
    digest = hashlib.sha256(repr((packages, setup_script, DEFAULT_SUITE)).encode()).hexdigest()[:12]
    folder = cache_dir() / f"{kind}-{digest}"
    if not (folder / "base.qcow2").exists():
        for old in filter(Path.is_dir, cache_dir().glob(f"{kind}-*")):  # only directories, not lock files
            shutil.rmtree(old)
        folder.mkdir()
        build(folder, packages, setup_script)
    return folder


def build(folder: Path, packages: Sequence[str], setup_script: str) -> None:
    """Build the image, which takes about two minutes."""
    key, root, raw = folder / "key", folder / "root", folder / "disk.raw"
    run_checked("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "machine", "-f", key)
    options = [f"--dpkgopt={option}" for option in DPKG_OPTIONS]
    options += [f'--aptopt={name} "{value}"' for name, value in sorted(apt_options().items())]
    argv = ["mmdebstrap", "--variant=minbase", f"--include={','.join(packages)}", *options, DEFAULT_SUITE, root]
    run_checked(*argv, *host_sources(DEFAULT_SUITE))
    run_checked("chroot", root, "sh", "-s", key.with_suffix(".pub").read_text().strip(), stdin=setup_script)
    for name in ("vmlinuz", "initrd.img"):
        shutil.copy(next((root / "boot").glob(f"{name}-*")), folder / name)
    run_checked("mkfs.ext4", "-q", "-F", "-d", root, raw, "2G")
    run_checked("qemu-img", "convert", "-O", "qcow2", raw, folder / "new.qcow2")
    shutil.rmtree(root)
    raw.unlink()
    (folder / "new.qcow2").rename(folder / "base.qcow2")


def run_checked(*args: str | Path, stdin: str = "") -> None:
    """Run a program that must succeed."""
    env = {**os.environ, "PATH": f"{os.environ['PATH']}:/usr/sbin:/sbin"}
    argv = [str(arg) for arg in args]
    result = subprocess.run(argv, capture_output=True, text=True, env=env, input=stdin, check=False)
    assert result.returncode == 0, f"{args[0]} failed: {result.stderr[-2000:]}"
