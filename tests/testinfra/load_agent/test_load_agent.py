"""Tests of the agent that reports a server's load."""

import re

import units

QUESTION = """a=$(systemctl show -P Listen cluster-load-agent.socket | cut -d' ' -f1 | tr : /)
timeout 10 bash -c "exec 3<>/dev/tcp/$a; echo 10 >&3; cat <&3\""""
COLLECT = {"service": units.state("cluster-load-agent"), "answer": QUESTION}


def test_service_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_agent_answers_with_a_percentage(observed):
    assert re.fullmatch(r"([1-9][0-9]|100)%", observed["answer"].stdout.strip()), observed["answer"].stderr
