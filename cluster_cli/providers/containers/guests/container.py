"""Describe the container of a guest: its options, and the way to the guest inside it."""

import platform
import re
from collections.abc import Sequence
from dataclasses import replace
from functools import cache
from pathlib import Path

from cluster_cli.base.errors import ClusterError
from cluster_cli.providers.containers.engine import Container
from cluster_cli.providers.containers.guests.guest import HOME, Guest

KERNEL_LABEL = "io.cluster.kernel"  # only the container of a guest has it
WITH_KVM, WITHOUT_KVM = "own-kvm", "own"
TUN_DEVICE, KVM_DEVICE = "/dev/net/tun", "/dev/kvm"
START_COMMAND = ("python3", "-I", f"{HOME}/start.py")
# These paths in the container are those of files/start.py.
NEW_SETTINGS, CURRENT_SETTINGS, INBOX = (
    f"{HOME}/settings.json",
    "/run/cluster-guest/settings.json",
    f"{HOME}/inbox",
)
DISKS_FOLDER = "/var/lib/cluster-guest"


def processor_runs_kvm(cpuinfo: str) -> bool:
    """Return whether the processor supports virtualisation. Some hosts have a very slow /dev/kvm without it."""
    return bool(re.search(r"^flags\s*:.*\b(svm|vmx)\b", cpuinfo, re.MULTILINE))


def for_processor(guest: Guest, cpuinfo: str) -> Guest:
    """Return a guest that can start on a processor. user-mode-linux has no room for the registers of AMX."""
    if guest.needs_qemu or not re.search(r"^flags\s*:.*\bamx_tile\b", cpuinfo, re.MULTILINE):
        return guest
    return replace(guest, needs_qemu="user-mode-linux cannot run on a processor with AMX")


@cache
def processor() -> str:
    """Return the kernel's description of this machine's processors."""
    return Path("/proc/cpuinfo").read_text()


def has_kvm(container: Container | None = None) -> bool:
    """Return whether a guest's container has KVM. For None, return whether a new container gets it."""
    if container:
        return container.labels.get(KERNEL_LABEL) == WITH_KVM
    return Path(KVM_DEVICE).exists() and processor_runs_kvm(processor())


def is_guest(container: Container) -> bool:
    """Return whether a container runs a node with its own kernel."""
    return KERNEL_LABEL in container.labels


def host_obstacle() -> ClusterError | None:
    """Return the reason why this machine cannot run guests, if there is one."""
    what, where = "this machine cannot run nodes with their own kernel", "this machine"
    if platform.machine() != "x86_64":
        why = f"their kernels are for x86_64, and its processor is {platform.machine()}"
        return ClusterError(what, where=where, why=why, hint="use containers, or a provider of real machines")
    if not Path(TUN_DEVICE).exists():
        return ClusterError(what, where=where, why=f"{TUN_DEVICE} is missing", hint="run `modprobe tun` as root")
    return None


def flags(guest: Guest, *, kvm: bool) -> list[str]:
    """Return the options for the engine's `run` command that a guest's container needs, beyond those of a node."""
    return [
        f"--label={KERNEL_LABEL}={WITH_KVM if kvm else WITHOUT_KVM}",
        *(f"--device={device}" for device in (TUN_DEVICE, *([KVM_DEVICE] if kvm else []))),
        f"--volume={DISKS_FOLDER}",
        f"--env=CLUSTER_GUEST={guest.settings(has_kvm=kvm)}",
    ]


def in_guest(argv: Sequence[str], seconds: float) -> list[str]:
    """Return the container's command that runs `argv` in the guest, which has `seconds` to answer."""
    return ["python3", "-I", f"{HOME}/agent.py", str(seconds), *argv]
