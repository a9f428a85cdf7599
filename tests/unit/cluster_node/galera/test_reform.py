"""After all Galera nodes crashed, a node with an outdated view (member list) pauses its server.

The other nodes cannot form the group again while that node is connected, and the pause disconnects it.
"""

import signal

import pytest

from cluster_node.galera import reform
from cluster_node.galera.reform import Peers, ServerPauser, WaitingState, may_pause

GROUP, OTHER = "b46550b9-02b5-11f2-a5b2-1a463c883154", "99999999-2222-3333-4444-555555555555"
OWN_STATE = WaitingState(GROUP, seqno=100, view=43)
VIEW = """my_uuid: b464d1e4-02b5-11f2-{start}-33861f2d4eab
#vwbeg
view_id: 3 b464d1e4-02b5-11f2-be88-33861f2d4eab 43
bootstrap: 1
member: b464d1e4-02b5-11f2-be88-33861f2d4eab 0
member: b4fa5366-02b5-11f2-a6ff-03ae9640bd1d 0
#vwend
"""


@pytest.mark.parametrize(
    ("others", "expected"),
    [
        pytest.param([(GROUP, 100, 44)], True, id="later view, same data"),
        pytest.param([(GROUP, 90, 44), (GROUP, 120, 44)], True, id="one node of the later view has all data"),
        pytest.param([], False, id="no other node waits"),
        pytest.param([(GROUP, 120, 43)], False, id="same view"),
        pytest.param([(GROUP, 99, 44), (GROUP, 99, 44)], False, id="only this node has the last write"),
        pytest.param([(GROUP, 100, 44), (GROUP, 99, 45)], False, id="the latest view lacks the last write"),
        pytest.param([(OTHER, 120, 44)], False, id="other data"),
    ],
)
def test_a_node_pauses_only_if_no_write_would_be_lost(others, expected):
    assert may_pause(OWN_STATE, [WaitingState(*other) for other in others]) is expected


@pytest.fixture
def node(tmp_path, monkeypatch):
    """Return a directory with the files of a node whose server waits for its group."""
    files = {
        "gvwstate.dat": VIEW.format(start="be89"),
        "grastate.dat": f"uuid:    {GROUP}\nseqno:   -1\n",
        "net/tcp": "sl local_address rem_address st\n0: 0D4B590A:11D7 00000000:0000 0A\n",
        "56/cmdline": f"/usr/sbin/mariadbd\0--wsrep_start_position={GROUP}:100,0-0-0\0",
        "56/cgroup": "0::/system.slice/mariadb.service\n",
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text)
    monkeypatch.setattr(reform, "DATA_DIR", tmp_path)
    monkeypatch.setattr(reform, "PROC", tmp_path)
    return tmp_path


@pytest.mark.usefixtures("node")
def test_a_waiting_server_is_found():
    assert reform.waiting_server() == (56, OWN_STATE)


@pytest.mark.parametrize(
    ("name", "text"),
    [
        pytest.param("gvwstate.dat", VIEW.format(start="be88"), id="has joined"),
        pytest.param("gvwstate.dat", "", id="empty view"),
        pytest.param("grastate.dat", "uuid: 00000000-0000-0000-0000-000000000000\n", id="inconsistent data"),
        pytest.param("net/tcp", "sl local_address rem_address st\n", id="in crash recovery"),
        pytest.param("56/cgroup", "0::/system.slice/other.service\n", id="another server"),
    ],
)
def test_other_servers_do_not_count_as_waiting(node, name, text):
    (node / name).write_text(text)
    assert reform.waiting_server() == (0, None)


@pytest.mark.parametrize(
    ("group_port", "client_socket", "expected"),
    [
        pytest.param(True, True, True, id="started"),
        pytest.param(True, False, False, id="waits for its group"),
        pytest.param(False, True, False, id="in crash recovery"),
    ],
)
def test_a_started_server_listens_on_group_port_and_client_socket(node, group_port, client_socket, expected):
    (node / "net/unix").write_text(f"Num Path\n0: {reform.SOCKET if client_socket else '/run/other.sock'}\n")
    if not group_port:
        (node / "net/tcp").write_text("sl local_address rem_address st\n")
    assert reform.accepts_clients() is expected


def test_only_recent_reports_of_members_count():
    members = ["127.45.67.1", "127.45.67.2"]
    first, second, outsider = (Peers(address, members) for address in (*members, "127.45.67.3"))
    with first.socket, second.socket, outsider.socket:
        outsider.send(OWN_STATE._replace(view=50))
        second.send(OWN_STATE)
        second.socket.sendto(b"nonsense", first.socket.getsockname())
        assert first.receive(0) == [OWN_STATE]
        assert first.receive(reform.REPORT_TTL_SECONDS + 1) == []


def test_the_server_is_paused_after_a_delay_and_then_resumed(monkeypatch):
    sent = []
    monkeypatch.setattr(reform.os, "kill", lambda *arguments: sent.append(arguments))
    pause = ServerPauser()
    for now, should_pause in ((0, True), (2, False), (3, True), (5, True)):
        assert not pause.update(56, should_pause, now)
    assert "paused" in pause.update(56, True, 6)
    assert not pause.update(56, True, 7)
    assert "resumed" in pause.update(0, False, 8)
    assert sent == [(56, signal.SIGSTOP), (56, signal.SIGCONT)]
