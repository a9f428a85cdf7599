"""Tests of GlusterFS: all bricks (the copies of a share) run, and clients need a certificate."""

import json

import sandbox
import units

from cluster_cli.nodes.collect import Program

MAX_EXPOSURE_SCORE = 5.5  # high, because the server reads and writes files on behalf of all users
# Connects to a brick without a certificate, and prints whether the connection stays open.
CLIENT = """
import socket, ssl, subprocess, sys
lines = subprocess.run(["ss", "-Hlntp"], capture_output=True, text=True).stdout.splitlines()
port = next(line.split()[3].rpartition(":")[2] for line in lines if "glusterfsd" in line)
context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
try:
    with socket.create_connection((sys.argv[1], int(port)), 5) as plain, context.wrap_socket(plain) as connection:
        print("open" if connection.recv(1) else "closed")
except TimeoutError:
    print("open")
except OSError:
    print("closed")
"""

COLLECT = {
    "service": units.state("glusterd"),
    "sandbox": sandbox.question("glusterd"),
    "copies": "python3 -IB /usr/local/lib/cluster/glusterfs state",
    "client": lambda node: Program(CLIENT, (node.vars["glusterfs_address"],)),
}


def local_shares(node):
    """Return the shares of which a node has a copy."""
    return [share for share in node.vars["glusterfs_shares"] if node.vars["glusterfs_address"] in share["nodes"]]


def test_service_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_all_bricks_run(node, observed):
    bricks = json.loads(observed["copies"].stdout)
    assert {name: row["up"] for name, row in bricks.items()} == {
        share["name"]: True for share in local_shares(node)
    }


def test_clients_need_a_certificate(observed):
    assert observed["client"].stdout.strip() == "closed", observed["client"].stderr


def test_service_is_sandboxed(observed):
    sandbox.check_exposure(observed["sandbox"], MAX_EXPOSURE_SCORE)
