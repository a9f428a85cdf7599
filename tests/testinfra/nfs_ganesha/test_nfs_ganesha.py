"""Tests of the NFS server: it answers a client's request, and offers only NFS version 4."""

import sandbox
import units

from cluster_cli.nodes.collect import Program
from cluster_cli.services.shares.frontends import ANSWER, CALL

# Sends an RPC call, and prints the answer in hexadecimal.
CLIENT = """
import socket, sys
with socket.create_connection((sys.argv[1], 2049), 5) as connection:
    connection.sendall(bytes.fromhex(sys.argv[2]))
    print(connection.recv(1000).hex())
"""

COLLECT = {
    "service": units.state("cluster-nfs"),
    "sandbox": sandbox.ask("cluster-nfs"),
    "client": lambda node: Program(CLIENT, (node.vars["nfs_ganesha_address"], CALL)),
    "older versions": "ss -Hlntu 'sport = :111' | wc -l",
}


def test_service_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_server_answers(observed):
    assert observed["client"].stdout.strip() == ANSWER, observed["client"].stderr


def test_rpcbind_for_older_nfs_versions_does_not_run(observed):
    assert observed["older versions"].stdout.strip() == "0"


def test_service_is_sandboxed(observed):
    sandbox.is_limited(observed["sandbox"], 4.0)
