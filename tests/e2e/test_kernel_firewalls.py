"""LVS, DRBD and a SAN behind the running firewall. user-mode-linux has no nftables, so three nodes run in QEMU.

Emulation is slow, so each has several roles.
"""

from http.client import HTTPConnection
from ipaddress import IPv4Address

import pytest

from cluster_cli.providers.containers.image import TEST_IMAGE_VARIABLE

from .conftest import KEPT_LABS_DIR, Stack, lab_folder, remove_earlier_labs, remove_lab
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills
from .support.scan import open_ports, outside_scanner
from .support.wire import captured, shows, write

pytestmark = only_in_drills
NETWORK = "10.89.126"
TOPOLOGY = f"""\
name: e2e-kernel-firewalls
provider: podman
network: {{subnet: {NETWORK}.0/25}}
networks: {{storage: {{subnet: {NETWORK}.128/25}}}}
firewall: {{rollback: 300s}}
hardening: {{enabled: false}}
nodes:
  n[1:2]: {{disks: {{data: {{size: 32m}}}}}}
  t1: {{}}
  q1: {{}}
load_balancers:
  edge:
    engine: lvs
    nodes: [n1, n2]
    vrrp: {{advert_interval: 10s}}
    virtual_ips: [{{address: {NETWORK}.100, gateway: {NETWORK}.101}}]
    frontends:
      direct: {{bind: 80, backend: direct}}
      tunnel: {{bind: 81, backend: tunnel}}
      nat: {{bind: 8082, backend: nat}}
    backends:
      direct: {{nodes: [q1], port: 80, check: &patient {{interval: 20s, timeout: 15s}}}}
      tunnel: {{nodes: [t1], port: 81, forwarding: tunnel, check: *patient}}
      nat: {{nodes: [q1], port: 82, forwarding: nat, check: *patient}}
web:
  direct: {{nodes: [q1], port: 80}}
  tunnel: {{nodes: [t1], port: 81}}
  nat: {{nodes: [q1], port: 82}}
pacemaker:
  nodes: [n1, n2]
  quorum_device: q1
  token: 30s
  fencing: {{ipmi: {{}}}}
  drbd:
    data: {{nodes: [n1, n2], disk: /dev/disk/by-id/lab-data}}
  groups:
    files: {{filesystem: {{drbd: data, directory: /srv/replicated}}}}
san:
  target: {{node: t1}}
  luns: {{files: {{size: 32m, mount: {{node: n1, directory: /srv/files}}}}}}
"""
SECONDS, GUESTS = 3000, ("n1", "n2", "t1")


def up(folder, *options):
    """Apply the topology. The extended image would only make the guests' disks larger."""
    done = cluster("up", folder, *options, env={TEST_IMAGE_VARIABLE: ""}, timeout=SECONDS)
    assert done.code == 0, done
    return done


@pytest.fixture(scope="module")
def lab(tmp_path_factory):
    folder = lab_folder(tmp_path_factory.mktemp("kernel-firewalls"))
    remove_earlier_labs()
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "topology.yml").write_text(TOPOLOGY)
    try:
        stack = Stack(folder, up(folder, "--only", "lab"))
        for node in GUESTS:  # QEMU can then reuse translated code
            on(stack, node, "echo 0 >/proc/sys/kernel/randomize_va_space")
        up(folder, "--no-verify")
        yield stack
    finally:
        if not KEPT_LABS_DIR:
            remove_lab(folder)


def on(lab, node, command):
    result = lab.lab.exec(node, ["sh", "-ec", command], timeout=600)
    assert result.returncode == 0, result
    return result.stdout.strip()


def test_a_stranger_reaches_only_the_frontends(lab):
    ports = (22, 80, 81, 82, 2224, 3260, *range(7788, 7800), 8082)
    with outside_scanner(lab, IPv4Address(f"{NETWORK}.120")) as stranger:
        for node in GUESTS:
            assert "policy drop" in on(lab, node, "nft list table inet cluster")
            assert open_ports(lab, stranger, str(lab.workspace.host(node).address), "tcp", ports) == set()
        wait_for(
            "the frontends",
            lambda: open_ports(lab, stranger, f"{NETWORK}.100", "tcp", ports) == {80, 81, 8082},
            120,
        )


@pytest.mark.parametrize(("port", "server"), [(80, "q1"), (81, "t1"), (8082, "q1")])
def test_each_kind_of_forwarding_passes_the_firewalls(lab, port, server):
    def is_known(director):
        return f"{NETWORK}.100:{port} " in on(lab, director, "ipvsadm -Lnc")

    connection = HTTPConnection(f"{NETWORK}.100", port, timeout=60)
    for size in (0, 500_000, 0):  # on one connection, of which a director may see only one direction
        connection.request("GET", "/healthz", bytes(size))
        with connection.getresponse() as answer:
            assert (answer.status, answer.headers["X-Served-By"], bool(answer.read())) == (200, server, True)
    wait_for("the other director to know it", lambda: all(is_known(node) for node in ("n1", "n2")), 120, every=5)
    connection.close()


def test_drbd_replicates_in_ipsec(lab):
    def is_replicated():
        return all("UpToDate/UpToDate" in on(lab, node, "cat /proc/drbd") for node in ("n1", "n2"))

    def primaries():
        return [node for node in ("n1", "n2") if on(lab, node, "findmnt -n /srv/replicated || true")]

    wait_for("both copies and the mount", lambda: is_replicated() and primaries(), 600, every=10)
    with captured(NETWORK) as packets:
        on(lab, *primaries(), write("/srv/replicated", "copied"))
    assert (sum(map(len, packets)) > 100_000, shows(packets, "copied")) == (True, False)
    assert [on(lab, node, "grep -ac ^copied$ /dev/disk/by-id/lab-data") != "0" for node in ("n1", "n2")] == [
        True
    ] * 2


def test_a_lun_is_written_in_ipsec_and_its_paths_return(lab):
    with captured(NETWORK) as packets:
        on(lab, "n1", write("/srv/files", "stored"))
    assert (sum(map(len, packets)) > 100_000, shows(packets, "stored")) == (True, False)
    # New connections and a new exchange of keys must pass the rules, and not only the kernel's record of old ones.
    on(lab, "n1", "systemctl restart cluster-ipsec; ss -K dport = :3260 >/dev/null")
    on(lab, "n1", write("/srv/files", "again"))
