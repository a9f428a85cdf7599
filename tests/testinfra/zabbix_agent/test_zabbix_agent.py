"""Tests of Zabbix's agent: it runs, and answers nobody without the key."""

import units

from cluster_cli.nodes.collect import Program

# Asks for `agent.ping` without TLS, and prints the length of the reply.
ASK_PLAINLY = """
import socket, struct
with socket.create_connection(("127.0.0.1", 10050), timeout=10) as agent:
    agent.sendall(b"ZBXD\\x01" + struct.pack("<Q", 10) + b"agent.ping")
    try:
        print(len(agent.recv(100)))
    except ConnectionResetError:
        print(0)
"""

COLLECT = {"service": units.state("zabbix-agent2"), "plain": Program(ASK_PLAINLY)}


def test_service_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_a_stranger_gets_no_answer(observed):
    assert observed["plain"].stdout.strip() == "0", observed["plain"].stderr
