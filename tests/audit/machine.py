"""A virtual machine with three interfaces. It has its own network namespace, so that it does not affect this host.

QEMU emulates the processor (TCG), because KVM can be slow if this host is itself a virtual machine. The machine
boots in 30 s, or in 2 minutes on a busy host.
"""

import ctypes
import os
import shutil
import socket
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from tests.e2e.support.command import CLUSTER, Done, wait_for

MANAGEMENT, CLUSTER_SIDE = "10.89.134.1", "10.89.124.1"
CLONE_NEWNET = 0x40000000  # sched.h
BOOT_SECONDS = 300
CABLES = {"tm": "brm", "tb1": "brb", "tb2": "brb"}  # maps each tap device (a cable) to its bridge (a switch)
QEMU = """qemu-system-x86_64 -M q35 -accel tcg,tb-size=128 -cpu max -smp 1 -m 512
-nodefaults -no-user-config -display none -device virtio-rng-pci"""
SSH_OPTIONS = (
    *("StrictHostKeyChecking=no", "UserKnownHostsFile=/dev/null", "LogLevel=ERROR"),
    # Without these timeouts, ssh would hang after a power cut, because the machine never closes the connection.
    *("ConnectTimeout=15", "ServerAliveInterval=10"),
)


def missing_requirements() -> str:
    """Return the unmet requirements for running a virtual machine on this host, or an empty string."""
    programs = [name for name in ("qemu-system-x86_64", "qemu-img", "mmdebstrap", "ip") if not shutil.which(name)]
    if os.geteuid() != 0:
        return "root, for a network namespace"
    if not Path("/dev/net/tun").exists():
        return "/dev/net/tun"
    return ", ".join(programs)


class Machine:
    """A virtual machine. Its interface enp0s4 is for management. enp0s5 and enp0s6 share a second switch."""

    def __init__(self, image: Path, folder: Path, name: str = "cluster-audit") -> None:
        self.image, self.folder, self.netns = image, folder, name
        self.key = folder / "key"
        self.process: subprocess.Popen[bytes] | None = None
        shutil.copy(image / "key", self.key)
        self.disk, self.monitor = folder / "disk.qcow2", folder / "monitor"
        run_checked(
            "qemu-img", "create", "-q", "-f", "qcow2", "-b", image / "base.qcow2", "-F", "qcow2", self.disk
        )

    def create_network(self) -> None:
        """Create the switches (bridges) and cables (tap devices)."""
        self.remove_network()
        run_checked("ip", "netns", "add", self.netns)
        self.run_in_namespace("ip", "link", "set", "lo", "up")
        for bridge, address in {"brm": MANAGEMENT, "brb": CLUSTER_SIDE}.items():
            self.run_in_namespace("ip", "link", "add", bridge, "type", "bridge")
            self.run_in_namespace("ip", "address", "add", f"{address}/24", "dev", bridge)
            self.run_in_namespace("ip", "link", "set", bridge, "up")
        for cable, bridge in CABLES.items():
            self.run_in_namespace("ip", "tuntap", "add", "dev", cable, "mode", "tap")
            self.run_in_namespace("ip", "link", "set", cable, "master", bridge, "up")

    def remove_network(self) -> None:
        """Remove the switches and cables."""
        subprocess.run(["ip", "netns", "del", self.netns], capture_output=True, check=False)

    def power_on(self) -> None:
        """Boot, and wait for SSH."""
        argv = QEMU.split()
        argv += ["-kernel", self.image / "vmlinuz", "-initrd", self.image / "initrd.img"]
        argv += ["-append", "root=/dev/vda rw console=ttyS0 quiet"]
        argv += ["-drive", f"id=d0,file={self.disk},format=qcow2,if=none,cache=unsafe"]
        argv += ["-device", "virtio-blk-pci,drive=d0", "-monitor", f"unix:{self.monitor},server,nowait"]
        for number, cable in enumerate(CABLES):
            argv += ["-netdev", f"tap,id=n{number},ifname={cable},script=no,downscript=no"]
            nic_options = f"id=nic{number},addr={hex(4 + number)},mac=52:54:00:00:00:{10 + number}"
            argv += ["-device", f"virtio-net-pci,netdev=n{number},{nic_options}"]
        argv += ["-serial", f"file:{self.folder / 'console'}"]
        self.process = subprocess.Popen(
            ["ip", "netns", "exec", self.netns, *map(str, argv)], start_new_session=True, stdin=subprocess.DEVNULL
        )
        self.wait_for_ssh()

    def power_off(self) -> None:
        """Cut the power."""
        if self.process:
            self.process.kill()
            self.process.wait()

    def reboot(self) -> None:
        """Reboot normally."""
        before = self.ssh("cat /proc/sys/kernel/random/boot_id")
        self.ssh("systemctl reboot", check=False)
        wait_for(
            "the machine to reboot",
            lambda: before != self.ssh("cat /proc/sys/kernel/random/boot_id", check=False) != "",
            300,
        )

    def wait_for_ssh(self) -> float:
        """Wait until sshd responds at the management address, and return the seconds waited."""
        return wait_for(
            "sshd to respond at the management address",
            lambda: self.ssh_responds("10.89.134.31"),
            BOOT_SECONDS,
            every=0.5,
        )

    def set_cable(self, number: int, plugged: bool) -> None:
        """Connect or disconnect cable 0, 1 or 2."""
        with socket.socket(socket.AF_UNIX) as connection:
            connection.connect(str(self.monitor))
            connection.recv(4096)
            connection.sendall(f"set_link nic{number} {'on' if plugged else 'off'}\n".encode())
            time.sleep(0.2)  # the next prompt of the monitor shows that the command has finished
            connection.recv(4096)

    def ssh_responds(self, address: str, source: str = "", seconds: float = 2) -> bool:
        """Return whether sshd responds at `address`. If `source` is set, connect from that IP address."""
        with self.namespace():
            try:
                with socket.create_connection(
                    (address, 22), seconds, (source, 0) if source else None
                ) as connection:
                    connection.settimeout(seconds * 5)
                    return connection.recv(4) == b"SSH-"
            except OSError:
                return False

    def ssh(self, command: str, check: bool = True) -> str:
        """Run a command in the machine as root."""
        options = [arg for option in SSH_OPTIONS for arg in ("-o", option)]
        result = self.run_in_namespace(
            "ssh", *options, "-i", self.key, "root@10.89.134.31", command, check=check, seconds=120
        )
        return result.stdout.strip()

    def cluster(self, *args: str | Path, seconds: float = 900) -> Done:
        """Run `cluster` with these arguments, in the network namespace from which the machine is reachable."""
        start_time = time.monotonic()
        result = self.run_in_namespace(CLUSTER, *args, check=False, seconds=seconds)
        return Done(result.returncode, result.stdout, result.stderr, time.monotonic() - start_time)

    def run_in_namespace(
        self, *args: str | Path, check: bool = True, seconds: float = 60
    ) -> "subprocess.CompletedProcess[str]":
        """Run a program on this host, in the network namespace that contains the machine's switches (bridges)."""
        argv = ["ip", "netns", "exec", self.netns, *map(str, args)]
        result = subprocess.run(
            argv,
            capture_output=True,
            text=True,
            timeout=seconds,
            check=False,
            env=long_timeout_env(),
            stdin=subprocess.DEVNULL,
        )
        assert not check or result.returncode == 0, result
        return result

    @contextmanager
    def namespace(self) -> Iterator[None]:
        """Move this thread to the switches' network namespace during the block, so it can reach the machine."""
        libc = ctypes.CDLL(None, use_errno=True)
        with (
            Path("/run/netns", self.netns).open() as target_netns,
            Path("/proc/thread-self/ns/net").open() as original_netns,
        ):
            assert libc.setns(target_netns.fileno(), CLONE_NEWNET) == 0, os.strerror(ctypes.get_errno())
            try:
                yield
            finally:
                libc.setns(original_netns.fileno(), CLONE_NEWNET)


@contextmanager
def booted_machine(build_image: Callable[[], Path], folder: Path, name: str) -> Iterator[Machine]:
    """Run a machine, and remove it at the end. If this host cannot run VMs, skip the test (in CI, fail it).

    Args:
        build_image: A function that builds the image, and returns its directory.
    """
    if unmet := missing_requirements():
        assert os.environ.get("CI") != "true", f"this needs {unmet}"
        pytest.skip(f"this needs {unmet}")
    machine = Machine(build_image(), folder, name)
    machine.create_network()
    try:
        machine.power_on()
        yield machine
    finally:
        machine.power_off()
        machine.remove_network()


def long_timeout_env() -> dict[str, str]:
    """Return the environment with a longer timeout, because an emulated machine is slow."""
    return {**os.environ, "ANSIBLE_TIMEOUT": "90"}


def run_checked(*args: str | Path) -> None:
    """Run a program that must succeed."""
    result = subprocess.run([str(arg) for arg in args], capture_output=True, text=True, check=False)
    assert result.returncode == 0, result
