"""A Galera server does not start if it would form a second group.

That would happen if the node crashed as the only member of its group, and another node's server is running now.
"""

import socket
from contextlib import ExitStack

import pytest

from cluster_node.galera import second_group

VIEW = "my_uuid: a\n#vwbeg\nview_id: 3 a 8\nbootstrap: 0\n{}#vwend\n"


@pytest.fixture
def start(monkeypatch: pytest.MonkeyPatch, tmp_path):
    def start(members: int, other: str) -> None:
        if members:
            (tmp_path / "gvwstate.dat").write_text(VIEW.format("member: a 0\n" * members))
        with ExitStack() as sockets:
            server = sockets.enter_context(socket.socket())
            server.bind(("127.0.0.1", 0))
            if other != "stopped":
                server.listen()
            if other == "waiting":
                sockets.enter_context(socket.socket(type=socket.SOCK_DGRAM)).bind(server.getsockname())
            monkeypatch.setattr(second_group, "PORT", server.getsockname()[1])
            monkeypatch.setattr(second_group, "DATA_DIR", tmp_path)
            monkeypatch.setattr(second_group, "TIMEOUT", 0.2)
            monkeypatch.setattr(second_group.sys, "argv", ["galera-second-group", "127.0.0.1"])
            second_group.main()

    return start


@pytest.mark.parametrize(
    ("members", "other", "refused"),
    [
        (1, "running", True),
        (1, "waiting", False),
        (1, "stopped", False),
        (2, "running", False),
        (0, "running", False),
    ],
)
def test_only_a_second_group_is_refused(start, members: int, other: str, refused: bool) -> None:
    try:
        start(members, other)
    except SystemExit as error:
        message = str(error)
    else:
        message = ""
    assert ("a server now runs on 127.0.0.1." in message) == refused
