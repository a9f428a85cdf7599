"""iSCSI between nodes with their own kernel shows no data on the wire, also while strongSwan is down."""

import pytest

from cluster_cli.providers.containers.image import TEST_IMAGE_VARIABLE

from .conftest import KEPT_LABS_DIR, Stack, lab_folder, remove_earlier_labs, remove_lab
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills
from .support.wire import captured, shows, write

pytestmark = only_in_drills
TOPOLOGY = """\
name: e2e-ipsec
provider: podman
network: {subnet: 10.89.123.0/25}
networks: {storage: {subnet: 10.89.123.128/25}}
firewall: {enabled: false}
hardening: {enabled: false}
nodes: {n1: {}, t1: {}}
san:
  target: {node: t1}
  luns: {files: {size: 64m, mount: {node: n1, directory: /srv/files}}}
"""
SECONDS, NETWORK, FOLDER = 1800, "10.89.123", "/srv/files"


def up(folder, text):
    """Apply a topology. The extended image would only make the guests' disks larger."""
    (folder / "topology.yml").write_text(text)
    done = cluster("up", folder, env={TEST_IMAGE_VARIABLE: ""}, timeout=SECONDS)
    assert done.code == 0, done
    return done


@pytest.fixture(scope="module")
def lab(tmp_path_factory):
    folder = lab_folder(tmp_path_factory.mktemp("ipsec"))
    remove_earlier_labs()
    folder.mkdir(parents=True, exist_ok=True)
    try:
        yield Stack(folder, up(folder, TOPOLOGY))
    finally:
        if not KEPT_LABS_DIR:
            remove_lab(folder)


def on(lab, node, command):
    result = lab.lab.exec(node, ["sh", "-ec", command], timeout=600)
    assert result.returncode == 0, result
    return result.stdout.strip()


def test_the_data_is_encrypted_on_both_paths(lab):
    with captured(NETWORK) as packets:
        on(lab, "n1", write(FOLDER, "first"))
    assert (sum(map(len, packets)) > 100_000, shows(packets, "first")) == (True, False)
    assert on(lab, "n1", "swanctl --list-sas | grep -c 'INSTALLED, TRANSPORT-in-UDP'") >= "2"


def test_nothing_is_sent_while_strongswan_is_down(lab):
    with captured(NETWORK) as packets:
        for node in ("n1", "t1"):
            on(lab, node, "systemctl stop cluster-ipsec")
        on(lab, "n1", f"systemd-run -q --unit=writer sh -c '{write(FOLDER, 'second')}'")
        on(lab, "n1", "sleep 10; systemctl is-active writer")
        for node in ("n1", "t1"):
            on(lab, node, "systemctl start cluster-ipsec")
        wait_for(
            "the write to end",
            lambda: on(lab, "n1", "systemctl is-active writer || true") == "inactive",
            300,
            every=3,
        )
    assert not shows(packets, "second")


def test_the_paths_return_after_the_target_has_lost_its_power(lab):
    lab.lab.kill("t1")
    lab.lab.start("t1")
    on(lab, "n1", write(FOLDER, "third"))
    lab.settle(600)


def test_a_trusted_network_has_no_ipsec(lab):
    up(lab.folder, TOPOLOGY.replace("/25}", "/25, trusted: true}"))
    with captured(NETWORK) as packets:
        on(lab, "n1", write(FOLDER, "fourth"))
    assert shows(packets, "fourth")
    assert on(lab, "n1", "ip xfrm policy list; cat /srv/files/second | sort -u") == "second"
