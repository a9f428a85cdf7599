"""Tests of Corosync: every link reaches every other member, and is encrypted."""

import json

import pytest
import units

COLLECT = {
    "service": units.state("corosync"),
    "status": "python3 -IB /usr/local/lib/cluster/pacemaker status",
    "cipher": "corosync-cmapctl -g totem.crypto_cipher",
    "key": "stat -c '%U %a' /etc/corosync/authkey",
}


def test_service_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_every_link_reaches_every_member(node, observed):
    links = {str(link): True for link in node.vars["corosync_links"]}
    peers = [member["name"] for member in node.vars["corosync_members"] if member["name"] != node.name]
    assert json.loads(observed["status"].stdout)["links"] == dict.fromkeys(peers, links)


def test_traffic_is_encrypted_with_a_private_key(observed):
    assert observed["cipher"].stdout.split()[-1:] == ["aes256"]
    assert observed["key"].stdout == "root 400\n"


def test_the_quorum_device_is_connected(node, observed):
    if not node.vars.get("corosync_quorum_device"):
        pytest.skip("the cluster has no quorum device")
    assert json.loads(observed["status"].stdout)["quorum_device"] is True
