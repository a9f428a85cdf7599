"""Watch the packets of all nodes for some words."""

import base64
import json
from collections.abc import Iterator
from contextlib import contextmanager
from shlex import quote

from cluster_cli.security.secrets.store import Secrets
from tests.conformance.lab import Lab
from tests.e2e.support.command import wait_for

CONTROL = "seen-by-the-capture"
# Reads the words from a file. Prints each with the ports of a packet that has it, once.
PROGRAM = """
import json, socket, struct
words, seen = json.load(open("/run/capture.words")), set()
tap = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(3))
tap.setsockopt(socket.SOL_SOCKET, 33, 1 << 26)  # SO_RCVBUFFORCE
while True:
    packet, (interface, *_) = tap.recvfrom(1 << 17)
    for name, word in words.items() if interface.startswith("eth") else ():
        if word.encode() in packet and (row := (name, min(struct.unpack_from(">HH", packet, 20)))) not in seen:
            seen.add(row)
            print(*row, flush=True)
"""


def passwords(lab: Lab) -> dict[str, str]:
    """Return the cluster's short secrets, and the login of the statistics as a browser sends it."""
    entries = Secrets.open(lab.stack.workspace.paths.secrets, lab.example.topology.name).entries()
    values = {name: it.value for name, it in entries.items() if len(it.value) <= 64 and name != "ceph_fsid"}
    login = base64.b64encode(f"stats:{values.get('stats_password')}".encode()).decode()
    return values | {"stats_login": login}


@contextmanager
def captured(lab: Lab, marker: str) -> Iterator[list[str]]:
    """Yield a list that in the end names each packet with the marker or a secret, by its node and lower port."""
    nodes, found = list(lab.example.topology.nodes), list[str]()
    words = json.dumps(passwords(lab) | {"marker": marker, "control": CONTROL})
    start = (
        f"systemd-run -q --unit=capture -p StandardOutput=truncate:/run/capture.out python3 -c {quote(PROGRAM)}"
    )
    gateway = "$(ip -4 -oneline route list scope link dev eth0 | sed 's/[0-9]*\\/.*/1/;q')"

    def shows_control(node: str, port: int) -> bool:
        send = f"echo {CONTROL} >/dev/udp/{gateway}/{port}"
        return f"control {port}\n" in lab.stack.on(node, f"bash -c {quote(send)}; sleep 0.2; cat /run/capture.out")

    try:
        for node in nodes:
            lab.stack.on(node, f"umask 077; echo {quote(words)} >/run/capture.words; {start.replace('$', '$$')}")
        for node in nodes:
            wait_for(f"the capture on {node} to begin", lambda node=node: shows_control(node, 9), 60)
        yield found
        for node in nodes:
            wait_for(f"the capture on {node} to catch up", lambda node=node: shows_control(node, 8), 120)
            lines = lab.stack.on(node, "cat /run/capture.out").splitlines()
            found += [f"{node}: {line}" for line in lines if not line.startswith("control")]
    finally:
        for node in nodes:
            lab.stack.on(node, "systemctl stop capture; rm -f /run/capture.words")
