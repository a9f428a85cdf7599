"""The first process of a guest's container: prepare the disks and the networks, and run the hypervisor.

The guest gets the container's addresses and MAC addresses. The container ends when the guest powers off, and
killing the container cuts the guest's power. The guest's console is the container's log.
"""

import fcntl
import io
import json
import os
import signal
import socket
import string
import subprocess
import sys
import tarfile
import time
import uuid
from collections.abc import Callable, Collection, Sequence
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple, TypedDict

HOME, RUN, DISKS = Path("/usr/lib/cluster-guest"), Path("/run/cluster-guest"), Path("/var/lib/cluster-guest")
NEW_SETTINGS = HOME / "settings.json"  # replaces the variable CLUSTER_GUEST, which the engine cannot change
INBOX = HOME / "inbox"  # the files in it are copied to the guest at each start
ROOT_BYTES = 16 * 2**30  # the file is sparse
UML = "uml"
# To reboot, user-mode-linux runs its argv[0] again. After a watchdog's reset it still has the tap devices open
# then, and could not use them. So argv[0] is a script that ends the process, and main() starts a new one.
REBOOT_SCRIPT, REBOOT_CODE = RUN / "memory/linux.uml", 75
AGENT_UNIT = """[Unit]
Description=Let the lab run commands on this node

[Service]
ExecStart=/bin/sh -c 'exec /usr/sbin/qemu-ga --statedir /run --method {method} --path {port}'
Restart=always
KillMode=process
RuntimeDirectory=cluster-agent
RuntimeDirectoryMode=0700
"""


class Settings(TypedDict):
    """The guest's hardware. Sizes are in MiB."""

    hypervisor: str
    memory: int
    processors: int
    disks: dict[str, int]


class Link(NamedTuple):
    """A network interface of the container. `address` has the prefix length."""

    name: str
    mac: str
    address: str


def call(*argv: str | Path, stdin: str = "") -> str:
    """Run a program, and return its output."""
    return subprocess.run(argv, input=stdin, stdout=subprocess.PIPE, text=True, check=True).stdout


def make_disks(folder: Path, sizes: dict[str, int]) -> list[Path]:
    """Create or enlarge the extra disks, and return their files. No disk is ever shrunk or deleted."""
    files = {folder / f"disk-{name}": size for name, size in sizes.items()}
    for file, size in files.items():
        file.touch()
        os.truncate(file, max(size * 2**20, file.stat().st_size))
    return list(files)


def make_root_disk() -> Path:
    """Return the root disk. At the first start, it is made as a copy of the container's image."""
    disk, unfinished, source = DISKS / "root", DISKS / "root.new", RUN / "image"
    if not disk.exists():
        source.mkdir(exist_ok=True)
        call("mount", "--bind", "/", source)  # this leaves out all that the engine has mounted
        unfinished.write_bytes(b"")
        os.truncate(unfinished, ROOT_BYTES)
        call("mkfs.ext4", "-q", "-d", source, unfinished)
        call("umount", source)
        unfinished.rename(disk)
    return disk


def find_links() -> list[Link]:
    """Return the container's network interfaces."""
    return sorted(
        Link(row["ifname"], row["address"], f"{address['local']}/{address['prefixlen']}")
        for row in json.loads(call("ip", "-json", "address"))
        for address in row["addr_info"]
        if row["ifname"].startswith("eth") and address["family"] == "inet"
    )


def bridge_commands(link: Link) -> str:
    """Return the input of `ip -batch` that connects an interface to a tap device, and frees its addresses."""
    name, bridge, tap = link.name, f"br-{link.name}", f"tap-{link.name}"
    return f"""link add {bridge} type bridge mcast_snooping 0
tuntap add {tap} mode tap
address flush dev {name}
link set {name} address 06{link.mac[2:]} alias {link.address.partition("/")[0]} master {bridge}
link set {tap} master {bridge} up
link set {bridge} arp off up
"""


def node_script(settings: Settings, links: Sequence[Link], gateway: str, name: str, machine_id: str) -> str:
    """Return the commands that give the guest its identity and its addresses. init.sh runs them."""
    commands = ["link set lo up"]
    for number, link in enumerate(links):
        first_name = f"vec{number}" if settings["hypervisor"] == UML else f"eth{number}"
        commands += [f"link set {first_name} name {link.name}"] if first_name != link.name else []
        commands += [f"address add {link.address} broadcast + dev {link.name}", f"link set {link.name} up"]
    commands += [f"route add default via {gateway}"] if gateway else []
    lines = [
        "rm -f /.dockerenv",  # otherwise systemd takes the guest for a container
        f"echo {name} >/proc/sys/kernel/hostname",
        f"[ -s /etc/machine-id ] || echo {machine_id} >/etc/machine-id",
        "ln -sf ../cluster-agent.service /usr/lib/systemd/system/multi-user.target.wants/",
    ]
    return "\n".join([*lines, "ip -force -batch - <<END", *commands, "END", ""])


def disk_device(settings: Settings, number: int) -> str:
    """Return the guest's name of a disk. 0 is the root disk, 1 is the seed, and the extra disks follow."""
    return ("ubd" if settings["hypervisor"] == UML else "vd") + string.ascii_lowercase[number]


def seed_files(settings: Settings) -> dict[str, str]:
    """Return the guest's files that depend on its hardware, by path."""
    is_uml = settings["hypervisor"] == UML
    method, port = ("isa-serial", "/dev/ttyS0") if is_uml else ("virtio-serial", "/dev/vport*p1")
    rules = (
        f'KERNEL=="{disk_device(settings, number)}", SYMLINK+="disk/by-id/lab-{name}"\n'
        for number, name in enumerate(settings["disks"], 2)
    )
    return {
        "/usr/lib/systemd/system/cluster-agent.service": AGENT_UNIT.format(method=method, port=port),
        "/usr/lib/udev/rules.d/61-cluster-disks.rules": "".join(rules),
    }


def make_seed(files: dict[str, str]) -> Path:
    """Write the disk with the files that init.sh unpacks, and return its path."""
    with tarfile.open(RUN / "seed", "w") as tar:
        for path, text in files.items():
            entry = tarfile.TarInfo(path.lstrip("/"))
            entry.size = len(text.encode())
            tar.addfile(entry, io.BytesIO(text.encode()))
        for file in INBOX.rglob("*"):
            if file.is_symlink() or file.is_file():
                tar.add(file, file.relative_to(INBOX))
    return RUN / "seed"


def kernel_arguments(settings: Settings) -> list[str]:
    """Return the arguments that both kernels get."""
    seed = [f"guest_seed=/dev/{disk_device(settings, 1)}", f"guest_start={uuid.uuid4().hex}"]
    return ["rw", "quiet", "net.ifnames=0", "systemd.log_color=0", *seed]


def qemu_command(settings: Settings, disks: Sequence[Path], links: Sequence[Link]) -> list[str]:
    """Return QEMU's command line. The guest's only networks are those of the container."""
    has_kvm = settings["hypervisor"] == "kvm"
    arguments = [*kernel_arguments(settings), "console=ttyS0"]
    arguments += [] if has_kvm else ["mitigations=off", "no_timer_check", "tsc=reliable", "cryptomgr.notests"]
    argv = [
        *("qemu-system-x86_64", "-nodefaults", "-no-user-config", "-display", "none", "-machine", "q35,sata=off"),
        *(("-accel", "kvm", "-cpu", "host") if has_kvm else ("-accel", "tcg,tb-size=256", "-cpu", "Westmere")),
        *("-smp", str(settings["processors"]), "-m", f"{settings['memory']}M"),
        *("-kernel", f"{HOME}/vmlinuz", "-initrd", f"{HOME}/initramfs", "-append", " ".join(arguments)),
        *("-serial", "stdio", "-monitor", f"unix:{RUN}/monitor,server=on,wait=off", "-device", "virtio-rng-pci"),
        *("-chardev", f"pipe,id=agent,path={RUN}/agent", "-device", "virtio-serial-pci,max_ports=2"),
        *("-device", "virtserialport,chardev=agent,nr=1"),
    ]
    for number, disk in enumerate(disks):
        argv += ["-drive", f"id=disk{number},file={disk},format=raw,if=none,discard=unmap"]
        argv += ["-device", f"virtio-blk-pci,drive=disk{number}"]
    for link in links:
        argv += ["-netdev", f"tap,id=tap-{link.name},ifname=tap-{link.name},script=no,downscript=no"]
        argv += ["-device", f"virtio-net-pci,id={link.name},netdev=tap-{link.name},mac={link.mac},romfile="]
    return argv


def uml_command(
    settings: Settings, disks: Sequence[Path], links: Sequence[Link], line: Sequence[int]
) -> list[str]:
    """Return the command line of user-mode-linux. `line` has the descriptors of the agent's input and output."""
    return [
        *(str(REBOOT_SCRIPT), f"mem={settings['memory']}M", "umid=guest", f"uml_dir={RUN}"),
        *(f"{disk_device(settings, number)}={disk}" for number, disk in enumerate(disks)),
        *(
            f"vec{number}:transport=tap,ifname=tap-{link.name},depth=128,gro=1,mac={link.mac}"
            for number, link in enumerate(links)
        ),
        *("con=null", "con0=null,fd:1", "ssl=null", f"ssl0=fd:{line[0]},fd:{line[1]}"),
        *("root=/dev/ubda", f"init={HOME}/init.sh", *kernel_arguments(settings)),
    ]


def processor_for(links: Sequence[Link], allowed: Collection[int]) -> int:
    """Return the processor of the host for user-mode-linux. Nodes with consecutive addresses get different ones.

    Each system call in the guest switches between two processes of the host. That is faster on one processor.
    """
    address = links[0].address.partition("/")[0]
    return sorted(allowed)[sum(map(int, address.split("."))) % len(allowed)]


def prepare(settings: Settings, links: Sequence[Link]) -> "Callable[[], subprocess.Popen[bytes]]":
    """Prepare everything, and return a function that starts the hypervisor."""
    for end in ("in", "out"):
        os.mkfifo(RUN / f"agent.{end}")
    line = [os.open(RUN / f"agent.{end}", os.O_RDWR) for end in ("in", "out")]
    fcntl.fcntl(line[1], fcntl.F_SETPIPE_SZ, 2**20)  # so that a long answer does not have to wait
    routes = json.loads(call("ip", "-json", "route", "show", "default"))
    machine_id = uuid.UUID(os.environ["container_uuid"]).hex  # noqa: SIM112
    script = node_script(settings, links, routes[0]["gateway"] if routes else "", socket.gethostname(), machine_id)
    files = {f"{HOME}/node.sh": script, "/etc/resolv.conf": Path("/etc/resolv.conf").read_text()}
    disks = [make_root_disk(), make_seed(files | seed_files(settings)), *make_disks(DISKS, settings["disks"])]
    call("ip", "-batch", "-", stdin="".join(map(bridge_commands, links)))
    if settings["hypervisor"] != UML:
        return lambda: subprocess.Popen(qemu_command(settings, disks, links), stdin=subprocess.DEVNULL)
    memory = RUN / "memory"  # user-mode-linux keeps the guest's memory in an executable file
    memory.mkdir()
    call("mount", "-t", "tmpfs", "-o", f"size={settings['memory'] + 64}m", "memory", memory)
    REBOOT_SCRIPT.write_text(f"#!/bin/sh\nexit {REBOOT_CODE}\n")
    REBOOT_SCRIPT.chmod(0o755)
    os.sched_setaffinity(0, {processor_for(links, os.sched_getaffinity(0))})
    argv, variables = uml_command(settings, disks, links, line), {**os.environ, "TMPDIR": str(memory)}
    return lambda: subprocess.Popen(
        argv,
        executable="linux.uml",
        stdin=subprocess.DEVNULL,
        env=variables,
        pass_fds=line,
        start_new_session=True,
    )


def pass_on_carriers(links: Sequence[Link], known: dict[str, bool]) -> None:
    """Tell QEMU about each link of the container that went up or down. `known` has the last states."""
    for link in links:
        is_up = Path(f"/sys/class/net/{link.name}/carrier").read_text().strip() == "1"
        if is_up != known.get(link.name, True):
            with suppress(OSError), socket.socket(socket.AF_UNIX) as monitor:
                monitor.settimeout(5)
                monitor.connect(f"{RUN}/monitor")
                monitor.sendall(f"set_link {link.name} {'on' if is_up else 'off'}\n".encode())
                monitor.shutdown(socket.SHUT_WR)
                while monitor.recv(4096):
                    pass
                known[link.name] = is_up


def shut_down(*_: object) -> None:
    """Ask the guest to power off, as soon as it can answer."""
    argv = [sys.executable, "-I", f"{HOME}/agent.py", "600", "systemctl", "poweroff", "--no-block"]
    subprocess.Popen(argv, stdin=subprocess.DEVNULL)


def main() -> int:
    """Run the guest until it powers off. Return the hypervisor's exit code."""
    signal.signal(signal.SIGRTMIN + 3, shut_down)  # the stop signal of all nodes
    text = NEW_SETTINGS.read_text() if NEW_SETTINGS.exists() else os.environ["CLUSTER_GUEST"]
    RUN.mkdir()
    (RUN / "settings.json").write_text(text)
    settings, links = json.loads(text), find_links()
    start = prepare(settings, links)
    carriers: dict[str, bool] = {}
    while True:
        hypervisor = start()
        while hypervisor.poll() is None:
            pass_on_carriers(() if settings["hypervisor"] == UML else links, carriers)
            time.sleep(0.25)
        if hypervisor.returncode != REBOOT_CODE:
            return hypervisor.returncode
        with suppress(ProcessLookupError):
            os.killpg(hypervisor.pid, signal.SIGKILL)  # the guest's processes share the descriptors


if __name__ == "__main__":
    sys.exit(main())
