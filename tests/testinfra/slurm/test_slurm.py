"""Tests of every node of Slurm: it can sign messages, a controller accepts them, and the users are the same."""

import units

COLLECT = {
    "munge": units.state("munge"),
    "partitions": "sinfo --all --noheader --format=%R",
    "users": lambda node: f"getent passwd {' '.join(node.vars['slurm_users'])} </dev/null",
    "key": "stat --format='%U %a' /etc/munge/munge.key",
}


def test_munge_runs_and_starts_at_boot(observed):
    assert {"active", "enabled"} <= set(observed["munge"].stdout.split())


def test_a_controller_answers_with_the_partitions(node, observed):
    lines = (line.split()[0] for line in node.vars["slurm_config"] if line.startswith("PartitionName="))
    assert observed["partitions"].rc == 0, observed["partitions"].stderr
    assert {line.partition("=")[2] for line in lines} <= set(observed["partitions"].stdout.split())


def test_the_users_have_their_ids(node, observed):
    found = {row[0]: int(row[2]) for row in (line.split(":") for line in observed["users"].stdout.splitlines())}
    wanted = {name: user["uid"] for name, user in node.vars["slurm_users"].items()}
    assert {name: found.get(name) for name in wanted} == wanted


def test_only_munge_can_read_its_key(observed):
    assert observed["key"].stdout.split() in (["munge", "400"], ["munge", "600"])
