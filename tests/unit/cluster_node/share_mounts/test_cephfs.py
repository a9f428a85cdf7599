"""The keeper learns from ceph-fuse's admin socket that Ceph has evicted it."""

import json
import socket
import struct
from tempfile import TemporaryDirectory
from threading import Thread

import pytest

from cluster_node.share_mounts import cephfs


@pytest.mark.parametrize("blocklisted", [True, False])
def test_the_state_of_exactly_that_process_is_read(monkeypatch: pytest.MonkeyPatch, blocklisted: bool) -> None:
    def answer() -> None:
        with server.accept()[0] as peer:
            if json.loads(peer.recv(100).rstrip(b"\0"))["prefix"] == "status":
                text = json.dumps({"blocklisted": blocklisted}).encode()
                peer.sendall(struct.pack(">I", len(text)) + text)

    with TemporaryDirectory() as folder, socket.socket(socket.AF_UNIX) as server:
        monkeypatch.setattr(cephfs, "SOCKETS", folder)
        server.bind(f"{folder}/ceph-client.node-n3.3629.94476265118408.asok")
        server.listen()
        Thread(target=answer, daemon=True).start()
        assert (cephfs.is_blocklisted(629), cephfs.is_blocklisted(3629)) == (False, blocklisted)
