"""The Linux NFS client mounts shares with Kerberos, and continues when the server fails.

Containers cannot load the client's kernel modules, so the client is a virtual machine in the lab's network. The
virtual machine also runs the Kerberos server (KDC). `make drill` runs this module.
"""

import json
import shlex
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from cluster_cli.security.secrets.store import Secrets
from tests.audit.image import ensure_image
from tests.audit.machine import Machine, booted_machine, run_checked
from tests.figures import report_outage

from .conftest import Stack, lab_folder, running_lab
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills

pytestmark = only_in_drills

NAME, NETWORK, HOST, REALM = "e2e-kerberos", "10.89.199", "files.example.test", "EXAMPLE.TEST"
SERVERS = ("fs1", "fs2", "fs3")
NFS = f"through: files, networks: [{NETWORK}.0/24]"
KERBEROS = f", kerberos: {{principal: nfs/{HOST}@{REALM}, keytab: nfs_keytab}}"
TOPOLOGY = f"""
name: {NAME}
provider: podman
network: {{subnet: {NETWORK}.0/24}}
nodes: {{fs1: {{}}, fs2: {{}}, fs3: {{}}}}
load_balancers:
  files: {{nodes: [fs1, fs2], virtual_ips: [{{address: {NETWORK}.100}}]}}
shares:
  private:
    nodes: [fs1, fs2, fs3]
    nfs: {{{NFS}{KERBEROS}}}
    mount: {{path: /srv/private, nodes: [fs1, fs2]}}
  public:
    nodes: [fs1, fs2, fs3]
    nfs: {{{NFS}}}
    mount: {{path: /srv/public, nodes: [fs1, fs2]}}
"""
PACKAGES = ("krb5-admin-server", "krb5-kdc", "krb5-user", "nfs-common", "tcpdump")
ADD_USERS = "useradd -u 2001 alice; useradd -u 2002 bob"
IMAGE_SETUP = f"""{ADD_USERS}
cat >/etc/krb5.conf <<END
[libdefaults]
default_realm = {REALM}
dns_lookup_kdc = false
dns_canonicalize_hostname = false
rdns = false
[realms]
{REALM} = {{
kdc = 127.0.0.1
}}
END
printf '127.0.0.1 localhost\\n{NETWORK}.200 client.example.test machine\\n{NETWORK}.100 {HOST}\\n' >/etc/hosts
kdb5_util create -s -P "$(head -c 18 /dev/urandom | base64)"
export_key() {{ kadmin.local addprinc -randkey "$1"; kadmin.local ktadd -k "$2" "$1"; }}
export_key nfs/{HOST} /root/server.keytab
export_key host/client.example.test /etc/krb5.keytab
for user in alice bob; do export_key $user /etc/$user.keytab; chown $user /etc/$user.keytab; done
"""
# Appends a line, syncs it, and repeats that until the file /run/stop exists. Prints the longest pause.
WRITER = """
import json, os, sys, time
file = os.open(sys.argv[1], os.O_WRONLY | os.O_CREAT | os.O_TRUNC)
longest, lines, last = 0.0, 0, time.monotonic()
while not os.path.exists("/run/stop"):
    os.write(file, b"%d\\n" % lines)
    os.fsync(file)
    lines, now = lines + 1, time.monotonic()
    longest, last = max(longest, now - last), now
    time.sleep(0.05)
print(json.dumps({"pause": longest, "lines": lines}))
"""
SHOW_ACTIVE_SERVER = "echo 'show table nfs' | socat - /run/haproxy/admin.sock | sed -n 's/.*server_key=//p'"
PAUSE_SECONDS, HEAL_SECONDS = 20, 180


@pytest.fixture(scope="module")
def client(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Machine]:
    with booted_machine(
        lambda: ensure_image("kerberos", PACKAGES, IMAGE_SETUP),
        tmp_path_factory.mktemp("client"),
        "cluster-kerberos",
    ) as vm:
        vm.ssh(f"ip address add {NETWORK}.200/24 dev enp0s5; ip link set enp0s5 up")
        vm.ssh("systemctl start krb5-kdc rpc-gssd; mkdir /mnt/private /mnt/public")
        yield vm


@pytest.fixture(scope="module")
def stack(client: Machine, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    folder = tmp_path_factory.mktemp("kerberos")
    set_keytab(lab_folder(folder), client)
    with running_lab(folder, TOPOLOGY) as lab, connected(client):
        for node in SERVERS:
            lab.on(node, f"{ADD_USERS}; true")
        lab.on("fs1", "install -d -m 700 -o alice -g alice /srv/private/alice /srv/public/alice")
        yield lab


def set_keytab(folder: Path, client: Machine) -> None:
    """Put the server's keytab into the secrets, in base64 and including the line breaks that `base64` prints."""
    keytab = client.ssh("base64 /root/server.keytab")
    Secrets.open(folder / "secrets.yml", NAME).update(lambda _: {"nfs_keytab": keytab})


@contextmanager
def connected(client: Machine) -> Iterator[None]:
    """Connect the client's second interface to the lab's network, by linking their two bridges."""
    route = subprocess.run(["ip", "-j", "route", "show", f"{NETWORK}.0/24"], capture_output=True, check=True)
    run_checked("ip", "link", "add", "kerberos", "type", "veth", "peer", "name", "lab", "netns", client.netns)
    run_checked("ip", "link", "set", "kerberos", "master", json.loads(route.stdout)[0]["dev"], "up")
    client.run_in_namespace("ip", "link", "set", "lab", "master", "brb", "up")
    try:
        yield
    finally:
        run_checked("ip", "link", "delete", "kerberos")  # otherwise the lab's bridge is not removed


def mount(client: Machine, share: str, options: str = "") -> str:
    """Unmount a share and mount it again. Return the error, or an empty string."""
    client.ssh(f"umount /mnt/{share}", check=False)
    return client.ssh(f"mount -t nfs4 -o retry=0,{options} {HOST}:/{share} /mnt/{share} 2>&1", check=False)


def run_as_user(client: Machine, user: str, command: str, ticket: bool = True) -> str:
    """Run a command as a user, and return its output and errors."""
    prepare = f"kinit -k -t /etc/{user}.keytab {user}" if ticket else "kdestroy -q"
    return client.ssh(f"runuser -u {user} -- sh -c {shlex.quote(f'{prepare}; {command}')} 2>&1", check=False)


def up(stack: Stack, *options: str) -> int:
    """Run `cluster up`, and return the number of changes."""
    done = cluster("up", stack.folder, "-o", "json", *options, timeout=600)
    assert done.code == 0, done
    return int(done.json["changed"])


@pytest.mark.usefixtures("stack")
@pytest.mark.parametrize("security", ["sys", "krb5", "krb5i"])
def test_weaker_protection_is_refused(client: Machine, security: str) -> None:
    assert "mount.nfs4: " in mount(client, "private", f"sec={security}")
    assert mount(client, "public", "sec=sys") == ""


def test_only_the_owner_with_a_ticket_can_use_files(stack: Stack, client: Machine) -> None:
    assert stack.status()["shares"]["private"]["nfs"] == f"{HOST}:/private"
    assert mount(client, "private") == ""
    assert "sec=krb5p" in client.ssh("findmnt -no OPTIONS /mnt/private")
    write, read = "echo text > /mnt/private/alice/file", "cat /mnt/private/alice/file"
    assert "Permission denied" in run_as_user(client, "alice", write, ticket=False)
    assert run_as_user(client, "alice", f"{write}; {read}") == "text"
    assert stack.on("fs2", "stat -c %U:%G /srv/private/alice/file").strip() == "alice:alice"
    assert "Permission denied" in run_as_user(client, "bob", read)
    assert "Permission denied" in client.ssh(f"{read} 2>&1", check=False)


@pytest.mark.usefixtures("stack")
def test_only_the_share_without_kerberos_sends_plain_text(client: Machine) -> None:
    client.ssh("systemd-run -q -p Type=exec --unit=capture tcpdump -U -i enp0s5 -w /tmp/packets port 2049")
    wait_for("the capture to begin", lambda: client.ssh("ls /tmp/packets", check=False), 60)
    for share in ("private", "public"):
        assert run_as_user(client, "alice", f"echo content-of-{share} > /mnt/{share}/alice/sent") == ""
    search = "grep -ao 'content-of-p[a-z]*[ce]' /tmp/packets | sort -u"
    wait_for("the last write to be captured", lambda: "public" in client.ssh(search), 30)
    client.ssh("systemctl stop capture")
    assert client.ssh(search) == "content-of-public"


@pytest.mark.parametrize("share", ["private", "public"])
def test_a_writer_continues_when_the_server_loses_power(stack: Stack, client: Machine, share: str) -> None:
    stack.settle(HEAL_SECONDS)
    log, result_file = f"{share}/alice/log", f"/tmp/result-{share}"
    client.ssh("rm -f /run/stop")
    run_as_user(client, "alice", f"python3 -c {shlex.quote(WRITER)} /mnt/{log} </dev/null >{result_file} 2>&1 &")
    wait_for("the first writes", lambda: stack.on("fs1", f"cat /srv/{log}; true").count("\n") > 20, 60)
    server = stack.on("fs1", SHOW_ACTIVE_SERVER).strip()
    stack.lab.kill(server)
    time.sleep(PAUSE_SECONDS + 5)
    client.ssh("touch /run/stop")
    try:
        wait_for("the writer to exit", lambda: client.ssh(f"cat {result_file}"), 120)
    finally:
        stack.lab.start(server)
    stack.settle(HEAL_SECONDS)
    stats = json.loads(client.ssh(f"cat {result_file}"))
    lines = stack.on("fs2", f"cat /srv/{log}").split()
    assert lines == [str(number) for number in range(stats["lines"])]
    report_outage(f"NFS with Kerberos, server of {share} lost: pause", stats["pause"], aim=PAUSE_SECONDS)
    assert up(stack, "--full", "--only", "shares", "--no-verify") == 0


def test_a_new_key_is_used_after_the_next_up(stack: Stack, client: Machine) -> None:
    """After the server's Kerberos key is changed, both an existing mount and a new mount must work.

    `ktadd` keeps the old key in the keytab, so earlier tickets stay valid. `up` restarts the NFS servers one by
    one. After that, tickets work only if old and new connections reach the same server.
    """
    client.ssh(f"kadmin.local ktadd -k /root/server.keytab nfs/{HOST}")
    set_keytab(stack.folder, client)
    assert up(stack) > 0
    assert (
        run_as_user(client, "alice", "echo mounted > /mnt/private/alice/file; cat /mnt/private/alice/file")
        == "mounted"
    )
    client.ssh("umount /mnt/private /mnt/public; rm -f /tmp/krb5cc*; systemctl restart rpc-gssd")
    assert mount(client, "private") == ""
    assert run_as_user(client, "alice", "cat /mnt/private/alice/file") == "mounted"


def test_the_keytab_is_removed_with_kerberos(stack: Stack, client: Machine) -> None:
    client.ssh("umount /mnt/private")
    (stack.folder / "topology.yml").write_text(TOPOLOGY.replace(KERBEROS, ""))
    assert up(stack) > 0
    assert mount(client, "private", "sec=sys") == ""
    assert [stack.on(node, "find /etc /run/cluster /var/lib/cluster -name '*keytab*'") for node in SERVERS] == [
        "",
        "",
        "",
    ]
