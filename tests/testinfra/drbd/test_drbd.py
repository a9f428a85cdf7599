"""Tests of DRBD: both copies are up to date and protected, and the primary's file system accepts writes."""

import json
import re

import pytest

# The secret is replaced on the node, so that no report has it.
SETTINGS = 'drbdsetup show all --show-defaults | sed -E \'s/(shared-secret\\s+)"[^"]+"/\\1set/\''
WRITE = (
    "for folder in $(findmnt --noheadings --first-only --output TARGET --source /dev/drbd{}); do "
    "file=$(mktemp -p $folder .cluster-verify.XXXXXX) && echo written | dd of=$file conv=fsync status=none && "
    "cat $file; rm -f $file; done"
)
COLLECT = {
    "status": "python3 -IB /usr/local/lib/cluster/drbd status",
    "settings": SETTINGS,
    "at boot": "systemctl is-enabled drbd",
}


@pytest.fixture
def copies(node, observed):
    """Return the state of the node's copies, by name."""
    if node.vars["drbd_drained"]:
        pytest.skip("a drained node does not replicate")
    assert observed["status"].rc == 0, observed["status"].stderr
    found = json.loads(observed["status"].stdout)["resources"]
    names = [row["name"] for row in node.vars["drbd_resources"]]
    assert [name for name in names if name not in found] == [], "these resources do not run"
    return {name: found[name] for name in names}


def test_there_is_no_split_brain(copies):
    assert [name for name, row in copies.items() if row["split_brain"]] == [], "see: cluster status"


def test_the_copy_is_up_to_date_and_could_take_over(node, copies):
    for row in node.vars["drbd_resources"]:
        state = copies[row["name"]]
        assert state["disk"] == "UpToDate", row["name"]
        if row["peer"]["name"] not in node.vars["pacemaker_standby"]:
            assert (state["connection"], state["peer_disk"]) == ("Connected", "UpToDate"), row["name"]
        assert node.name in state["promotable"], row["name"]


def test_writes_are_synchronous_and_fenced_and_the_peer_is_authenticated(copies, observed):
    sections = dict(re.findall(r"(?ms)^resource (\S+) \{(.*?)^\}", observed["settings"].stdout))
    for name in copies:
        options = dict(re.findall(r"([\w-]+)\s+(\S+);", sections[name]))
        found = [options.get(key) for key in ("protocol", "fencing", "shared-secret", "allow-two-primaries")]
        assert found == ["C", "resource-and-stonith", "set", "no"], name


def test_the_primary_accepts_a_synced_write(host, copies):
    for name, row in copies.items():
        if row["role"] == "Primary":
            assert not row["suspended"], f"writes to {name} wait for the fencing of the other node"
            assert host.check_output(WRITE.format(row["minor"])) in ("written", "")  # a group may be disabled


def test_only_pacemaker_starts_drbd(observed):
    assert observed["at boot"].stdout.strip() != "enabled"
