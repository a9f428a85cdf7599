"""An NFSv4 client (RFC 7530) that keeps file handles, as a mount does. It runs on a node.

nfs_handles.py SERVER handle SHARE         print the handle of the share's top directory
nfs_handles.py SERVER find HANDLE NAME     print the status of a lookup of NAME in that directory
"""

import socket
import struct
import sys

NFS, COMPOUND, AUTH_SYS = 100003, 1, 1
GETFH, LOOKUP, PUTFH, PUTROOTFH = 10, 15, 22, 24
FOUND, NO_SUCH_FILE, STALE = 0, 2, 70
STATUS_OFFSET, HANDLE_OFFSET = 24, 60  # in a reply; the handle follows the results of three operations


def numbers(*values: int) -> bytes:
    """Encode integers."""
    return struct.pack(f">{len(values)}I", *values)


def opaque(data: bytes) -> bytes:
    """Encode bytes of variable length."""
    return numbers(len(data)) + data + bytes(-len(data) % 4)


def call(server: str, *operations: bytes) -> bytes:
    """Send the operations as one request, and return the reply."""
    header = numbers(1, 0, 2, NFS, 4, COMPOUND, AUTH_SYS, 20, 0, 0, 0, 0, 0, 0, 0, 0, 0, len(operations))
    request = header + b"".join(operations)
    with socket.create_connection((server, 2049), 20) as connection, connection.makefile("rb") as replies:
        connection.sendall(numbers(0x80000000 + len(request)) + request)
        return replies.read(int.from_bytes(replies.read(4), "big") & 0x7FFFFFFF)


def main(server: str, step: str, *args: str) -> None:
    """Run a step."""
    lookup = numbers(LOOKUP) + opaque(args[-1].encode())
    if step == "handle":
        reply = call(server, numbers(PUTROOTFH), lookup, numbers(GETFH))
        print(reply[HANDLE_OFFSET + 4 :][: struct.unpack_from(">I", reply, HANDLE_OFFSET)[0]].hex())
    else:
        reply = call(server, numbers(PUTFH) + opaque(bytes.fromhex(args[0])), lookup)
        print(struct.unpack_from(">I", reply, STATUS_OFFSET)[0])


if __name__ == "__main__":
    main(*sys.argv[1:])
