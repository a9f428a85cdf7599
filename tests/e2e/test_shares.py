"""Shares keep working when one of their nodes fails, lose no synced write, and heal by themselves."""

import json
import re
import shlex
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest

from tests.figures import report, report_outage

from .conftest import Stack
from .support import nfs_handles
from .support.alert_receiver import ALERT_TIMEOUT, Receiver, alerting_lab, trigger_alerts, wait_until_resolved
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills

pytestmark = only_in_drills

NETWORK = "10.89.157"
VIP = f"{NETWORK}.100"
TOPOLOGY = f"""
name: e2e-shares
provider: podman
network: {{subnet: {NETWORK}.0/24}}
nodes: {{fs1: {{}}, fs2: {{}}, fs3: {{}}, client: {{}}}}
system: {{packages: [libnfs-utils]}}
load_balancers:
  files: {{nodes: [fs1, fs2], virtual_ips: [{{address: {VIP}}}]}}
shares:
  uploads:
    nodes: [fs1, fs2, fs3]
    nfs: {{through: files, networks: [{NETWORK}.0/24]}}
    mount: {{path: /srv/uploads, nodes: [fs1, fs2]}}
  thumbs:
    nodes: [fs1, fs3]
    arbiter: fs2
    mount: {{path: /srv/thumbs, nodes: [fs1, fs2, client]}}
web:
  www: {{nodes: [fs1, fs2]}}
"""
MONITORING = f"""\
monitoring:
  nodes: [client]
  interval: 2s
  patience: 4s
  receivers: {{here: {{webhook: {{url: "http://{NETWORK}.1:PORT/hook", token: hook_token}}}}}}
"""
PAUSE_SECONDS, NFS_PAUSE_SECONDS = 12, 20
FILES = 1000
HEAL_SECONDS = 180
# Appends a line, syncs it, and repeats that until the file `stop` exists. Prints the longest pause and all errors.
WRITER = """
import json, os, time
folder, longest, lines, errors = "/srv/SHARE/writes", 0.0, 0, []
os.makedirs(folder, exist_ok=True)
file = os.open(f"{folder}/log", os.O_WRONLY | os.O_CREAT | os.O_APPEND | os.O_TRUNC)
last = time.monotonic()
while not os.path.exists("/run/stop"):
    try:
        os.write(file, b"%d\\n" % lines)
        os.fsync(file)
    except OSError as error:
        errors.append(str(error))
        time.sleep(0.1)
        continue
    lines, now = lines + 1, time.monotonic()
    longest, last = max(longest, now - last), now
    time.sleep(0.02)
with open("/run/result", "w") as result:
    json.dump({"pause": longest, "lines": lines, "errors": errors[:3]}, result)
"""
# Copies one small file after another to the share with NFS, and lists those that succeeded. Each copy is synced.
# A failed copy can leave an empty file, which nfs-cp does not overwrite. So each attempt has a new number.
NFS_WRITER = """
import json, os, subprocess, time
longest, number, last, copied = 0.0, 0, time.monotonic(), open("/run/copied", "w")
while not os.path.exists("/run/stop"):
    number += 1
    with open("/run/file", "w") as file:
        file.write(f"{number}")
    copy = ["timeout", "5", "nfs-cp", "/run/file", f"nfs://VIP/uploads/public/{number}?version=4"]
    if subprocess.run(copy, capture_output=True).returncode == 0:
        print(number, file=copied, flush=True)
        now = time.monotonic()
        longest, last = max(longest, now - last), now
with open("/run/result", "w") as result:
    json.dump({"pause": longest}, result)
""".replace("VIP", VIP)
DIGEST = (
    "cd /var/lib/cluster-shares/SHARE/brick && find . -path ./.glusterfs -prune -o -type f -print0 | sort -z "
    "| xargs -0 sha256sum | sha256sum"
)


@dataclass
class Share:
    """A share of the lab. fs1 writes to it."""

    stack: Stack
    name: str = "uploads"
    unhealed: int = 0  # number of unhealed files that the status reported during the last fault

    def state(self) -> dict[str, Any]:
        """Return the share's part of `cluster status`."""
        state: dict[str, Any] = self.stack.status()["shares"][self.name]
        return state

    def is_healed(self) -> bool:
        """Return whether all copies of the share (GlusterFS bricks) are running, and no file needs healing."""
        row = self.state()
        return all(row["copies"].values()) and row["unhealed"] == 0

    def start_writer(self, node: str, program: str) -> None:
        """Start a program that writes until the file `stop` exists."""
        start = f"systemd-run -q --unit=writer python3 -c {shlex.quote(program)}"
        self.stack.on(node, f"rm -f /run/stop /run/result; {start}; sleep 2")

    def written(self, node: str) -> dict[str, Any]:
        """Stop the writing program, and return its result."""
        self.stack.on(node, "touch /run/stop")
        wait_for(
            "the writing program to stop and save its result",
            lambda: "pause" in self.stack.on(node, "cat /run/result 2>/dev/null; true"),
            30,
        )
        stats: dict[str, Any] = json.loads(self.stack.on(node, "cat /run/result"))
        return stats

    def nfs_server(self) -> str:
        """Return the node to which the load balancers connect NFS clients."""
        command = "for _ in $(seq 50); do ss -Hnt state established 'sport = :2049'; sleep 0.02; done | wc -l"
        counts = {node: int(self.stack.on(node, command)) for node in ("fs1", "fs2", "fs3")}
        print(f"connections of NFS: {counts}")
        return max(counts, key=lambda node: counts[node])

    def run_fault(self, label: str, fault: Callable[[], object], repair: Callable[[], object]) -> None:
        """Cause a fault while fs1 writes, change many files, repair the fault, and compare the copies."""
        wait_for("all copies of the share to be in sync", self.is_healed, HEAL_SECONDS, every=1)
        self.start_writer("fs1", WRITER.replace("SHARE", self.name))
        fault()
        folder = f"/srv/{self.name}/many"
        self.stack.on(
            "fs1", f"mkdir -p {folder}; for i in $(seq {FILES}); do echo {label} $i > {folder}/$i; done", 600
        )
        self.unhealed = self.state()["unhealed"]
        repair()
        heal_time = wait_for("the files to heal", self.is_healed, HEAL_SECONDS, every=1)
        stats = self.written("fs1")
        lines = int(self.stack.on("fs2", f"wc -l < /srv/{self.name}/writes/log"))
        wait_for("the last writes to reach all copies of the share", self.is_healed, HEAL_SECONDS, every=1)
        nodes = self.stack.workspace.topology.shares[self.name].nodes
        equal = len({self.stack.on(node, DIGEST.replace("SHARE", self.name)) for node in nodes}) == 1
        report_outage(f"share, {label}: pause", stats["pause"], aim=PAUSE_SECONDS)
        report(f"share, {label}: healed after", heal_time, "s")
        assert not stats["errors"], stats
        assert lines == stats["lines"]
        assert equal
        self.check_up_changes_nothing()

    def check_up_changes_nothing(self) -> None:
        """Check that another run, which applies the roles again, changes nothing."""
        done = cluster("up", self.stack.folder, "--full", "--only", "shares", "--no-verify", "-o", "json")
        assert (done.code, done.json["changed"]) == (0, 0), done


@pytest.fixture(scope="module")
def share(receiver: Receiver, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Share]:
    with alerting_lab(receiver, tmp_path_factory.mktemp("shares"), TOPOLOGY) as stack:
        yield Share(stack)


def up(share: Share) -> None:
    """Run `cluster up`, which must succeed."""
    done = cluster("up", share.stack.folder, "-o", "json", timeout=600)
    if done.code != 0:  # the lab is gone when somebody reads the failure
        for node in ("fs1", "fs2", "fs3"):
            print(node, share.stack.on(node, "gluster peer status; tail -n 30 /var/log/glusterfs/glusterd.log"))
    assert done.code == 0, done


def test_a_killed_node_heals_by_itself(share: Share) -> None:
    share.run_fault("power loss", lambda: share.stack.lab.kill("fs3"), lambda: share.stack.lab.start("fs3"))
    assert share.unhealed >= FILES
    assert "fs1" in share.stack.on("fs3", "cat /proc/$(pidof -s glusterd)/root/etc/hosts")  # inside its sandbox


def test_one_copy_continues_with_the_arbiter(share: Share) -> None:
    thumbs, lab = Share(share.stack, "thumbs"), share.stack.lab
    thumbs.run_fault("power loss, with an arbiter", lambda: lab.kill("fs3"), lambda: lab.start("fs3"))


def test_a_node_cannot_read_a_share_that_it_does_not_mount(share: Share) -> None:
    """The node `client` must not be able to read the share `uploads`.

    That node has a valid certificate and passes the firewall, because it mounts the share `thumbs`.
    """
    server = share.stack.workspace.inventory.host("fs1").address
    attempt = (
        "mkdir -p /run/other; mount -t glusterfs {}:/{} /run/other >&2; "
        "ls /run/other/many 2>/dev/null | wc -l; umount /run/other; true"
    )
    assert int(share.stack.on("client", attempt.format(server, "thumbs"))) == FILES
    assert int(share.stack.on("client", attempt.format(server, "uploads"))) == 0


def test_a_disconnected_node_heals_by_itself(share: Share) -> None:
    link = share.stack.lab.set_link
    share.run_fault("network link cut", lambda: link("fs3", up=False), lambda: link("fs3", up=True))


def test_a_vanished_client_does_not_block_its_file_for_long(share: Share) -> None:
    """A client that writes holds a lock on the bricks, and a client without a network cannot release it."""
    stack, thumbs = share.stack, Share(share.stack, "thumbs")
    thumbs.start_writer("client", WRITER.replace("SHARE", "thumbs"))
    stack.lab.set_link("client", up=False)
    try:
        start = time.monotonic()
        stack.on("fs2", "echo 0 | dd of=/srv/thumbs/writes/log oflag=append conv=notrunc,fsync", 300)
        pause = time.monotonic() - start
    finally:
        stack.lab.set_link("client", up=True)
    stack.on("client", "systemctl stop writer")
    stack.settle(HEAL_SECONDS)
    report_outage("share, a writing client vanishes: pause", pause, aim=PAUSE_SECONDS)
    assert pause < 30  # with the defaults of GlusterFS, the bricks wait 42 s


@pytest.mark.parametrize("nodes", [("fs1", "fs2", "client"), ("fs1", "fs2", "fs3")], ids=["away", "back"])
def test_a_copy_moves_to_another_node(share: Share, nodes: tuple[str, ...]) -> None:
    """Move one copy of the share (a GlusterFS brick) from fs3 to another node and back, while clients write.

    When the copy moves back, fs3 still has its old files, and one of them is outdated.
    """
    topology = share.stack.folder / "topology.yml"

    def move() -> None:
        share.stack.on("fs1", f"echo {nodes[-1]} > /srv/uploads/place")
        text = re.sub(r"(uploads:\n +nodes: )\[.*\]", rf"\1[{', '.join(nodes)}]", topology.read_text())
        topology.write_text(text)
        up(share)
        assert tuple(share.state()["copies"]) == nodes

    share.run_fault(f"copy moved to {nodes[-1]}", move, lambda: None)


def test_nfs_clients_continue_with_another_server(share: Share) -> None:
    """The node with the active NFS server loses power. That node might also hold the virtual IP."""
    wait_for("all copies of the share to be in sync", share.is_healed, HEAL_SECONDS, every=1)
    share.stack.on("fs1", "rm -rf /srv/uploads/public; mkdir /srv/uploads/public; chmod 777 /srv/uploads/public")
    share.start_writer("client", NFS_WRITER)
    server = share.nfs_server()
    share.stack.lab.kill(server)

    def copied() -> list[str]:
        return share.stack.on("client", "cat /run/copied").split()

    try:
        enough = len(copied()) + 10
        wait_for("NFS writes to continue", lambda: len(copied()) > enough, HEAL_SECONDS, every=1)
        stats = share.written("client")
    finally:
        share.stack.lab.start(server)
    wait_for("all copies of the share to be in sync", share.is_healed, HEAL_SECONDS, every=1)
    list_bad_files = 'cd /srv/uploads/public && for i in {}; do [ "$(cat $i)" = $i ] || echo $i; done'
    lost = share.stack.on("fs2", list_bad_files.format(" ".join(copied()))).split()
    assert not lost
    report_outage("share, power loss of the NFS server: pause", stats["pause"], aim=NFS_PAUSE_SECONDS)
    show_start_times = "systemctl show --value -p ActiveEnterTimestampMonotonic srv-uploads.mount nginx"
    mounted, serving = map(int, share.stack.on(server, show_start_times).split())
    assert 0 < mounted < serving
    share.check_up_changes_nothing()


def test_an_nfs_handle_stays_in_its_share_when_shares_come_and_go(share: Share) -> None:
    def client(node: str, *args: str) -> str:
        source = Path(nfs_handles.__file__).read_text(encoding="utf-8")
        return share.stack.on(node, shlex.join(["python3", "-c", source, *args])).strip()

    def find_on_all_servers(handle: str) -> set[int]:
        hosts = share.stack.workspace.inventory.group("nfs_ganesha")
        return {int(client(host.name, str(host.address), "find", handle, "mark")) for host in hosts}

    topology = share.stack.folder / "topology.yml"
    original = topology.read_text()
    nfs = f"{{nodes: [fs1, fs2, fs3], nfs: {{through: files, networks: [{NETWORK}.0/24]}}}}"
    share.stack.on("fs1", "touch /srv/uploads/mark")
    handles = {"uploads": client("client", VIP, "handle", "uploads")}
    for name in ("archive", "scans"):
        topology.write_text(original.replace("shares:\n", f"shares:\n  {name}: {nfs}\n"))
        up(share)
        handles[name] = client("client", VIP, "handle", name)
        assert find_on_all_servers(handles["uploads"]) == {nfs_handles.FOUND}
    assert find_on_all_servers(handles["scans"]) == {nfs_handles.NO_SUCH_FILE}
    assert find_on_all_servers(handles["archive"]) == {nfs_handles.STALE}


def test_faults_fire_alerts(share: Share, receiver: Receiver) -> None:
    """Alerts fire if GlusterFS stops on a node, if that node then lacks a new file, and if a mount is lost."""
    topology = share.stack.folder / "topology.yml"
    topology.write_text(topology.read_text() + MONITORING.replace("PORT", str(receiver.port)))
    up(share)
    faults = {
        "fs3": "systemctl stop glusterd",
        "fs1": "echo missed > /srv/uploads/missed",
        "fs2": "systemctl stop cluster-share-mounts srv-uploads.mount; mkdir -p /srv/uploads; "
        "touch /srv/uploads/obstacle; systemctl start cluster-share-mounts",
    }
    alerts = {("ShareCopyDown", "fs3"), ("ShareNotHealed", "fs1"), ("ShareNotMounted", "fs2")}
    trigger_alerts(share.stack, receiver, faults, alerts, 2 * ALERT_TIMEOUT)
    share.stack.on("fs3", "systemctl start glusterd")
    share.stack.on("fs2", "rm /srv/uploads/obstacle")
    wait_for("all copies of the share to be in sync", share.is_healed, HEAL_SECONDS, every=1)
    wait_until_resolved(receiver, alerts)
