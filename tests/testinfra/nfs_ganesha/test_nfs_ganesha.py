"""Tests of the NFS server: it responds, offers only NFS version 4, and requires Kerberos where configured."""

import sandbox
import units

from cluster_cli.nodes.collect import Program
from cluster_cli.services.shares.frontends import NULL_CALL, NULL_REPLY

# Sends an RPC call, and prints the reply in hexadecimal.
CLIENT = """
import socket, sys
with socket.create_connection((sys.argv[1], 2049), 5) as connection:
    connection.sendall(bytes.fromhex(sys.argv[2]))
    print(connection.recv(1000).hex())
"""

# Looks up each share as a client without a Kerberos ticket (RFC 7530), and prints its name and the status.
WITHOUT_TICKET = """
import socket, struct, sys
def numbers(*values):
    return struct.pack(f">{len(values)}I", *values)
NFS, COMPOUND, AUTH_SYS, PUTROOTFH, LOOKUP = 100003, 1, 1, 24, 15
for share in sys.argv[2:]:
    call = numbers(1, 0, 2, NFS, 4, COMPOUND, AUTH_SYS, 20, 0, 0, 0, 0, 0, 0, 0)
    call += numbers(0, 0, 2, PUTROOTFH, LOOKUP, len(share)) + share.encode() + bytes(-len(share) % 4)
    with socket.create_connection((sys.argv[1], 2049), 5) as connection:
        connection.sendall(numbers(0x80000000 + len(call)) + call)
        print(share, int.from_bytes(connection.makefile("rb").read(32)[28:], "big"))
"""
ALLOWED, WRONG_SECURITY = "0", "10016"

COLLECT = {
    "service": units.state("cluster-nfs"),
    "sandbox": sandbox.question("cluster-nfs"),
    "client": lambda node: Program(CLIENT, (node.vars["nfs_ganesha_address"], NULL_CALL)),
    "without ticket": lambda node: Program(
        WITHOUT_TICKET, (node.vars["nfs_ganesha_address"], *node.vars["nfs_ganesha_shares"])
    ),
    "older versions": "ss -Hlntu 'sport = :111' | wc -l",
}


def test_service_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_server_answers(observed):
    assert observed["client"].stdout.strip() == NULL_REPLY, observed["client"].stderr


def statuses(observed):
    """Return the status that a client without a ticket gets for each share."""
    return dict(map(str.split, observed["without ticket"].stdout.splitlines()))


def test_every_share_is_exported(observed, node):
    exported = {name for name, status in statuses(observed).items() if status in (ALLOWED, WRONG_SECURITY)}
    missing = ", ".join(sorted(set(node.vars["nfs_ganesha_shares"]) - exported))
    assert not missing, (
        f"not exported: {missing}; if the share works, run on the node: systemctl restart cluster-nfs"
    )


def test_only_shares_with_kerberos_need_a_ticket(observed, node):
    refusing = {name for name, status in statuses(observed).items() if status == WRONG_SECURITY}
    assert refusing == set(node.vars.get("nfs_ganesha_security", ()))


def test_rpcbind_for_older_nfs_versions_does_not_run(observed):
    assert observed["older versions"].stdout.strip() == "0"


def test_service_is_sandboxed(observed):
    sandbox.check_exposure(observed["sandbox"], 4.0)
