"""A director's program reads the kernel's tables, finds manual changes, and encodes connections for the kernel."""

import socket
from pathlib import Path
from typing import Any

from cluster_node.lvs import changes, connections, director, reports, table
from cluster_node.lvs.changes import Change
from cluster_node.sent.existing.services import virtual_services

TABLE = """IP Virtual Server version 1.2.1 (size=4096)
Prot LocalAddress:Port Scheduler Flags
  -> RemoteAddress:Port Forward Weight ActiveConn InActConn
TCP  0A000064:0050 wrr persistent 300000 FFFFFFFF
  -> 0A000015:0050      Route   3      7          2
  -> 0A000016:0050      Route   0      1          0
FWM  00000007 rr
  -> 0A000063:0000      Masq    1      0          0
UDP  [2001:0db8:0000:0000:0000:0000:0000:0001]:0035 rr
"""
CONNECTIONS = """Pro FromIP   FPrt ToIP     TPrt DestIP   DPrt State       Expires PEName PEData
TCP C0000201 D431 0A000064 0050 0A000015 0050 ESTABLISHED     899
TCP C0000201 D432 0A000064 0050 0A000015 0050 TIME_WAIT        60
TCP C0000201 0000 0A000064 0050 0A000015 0050 ASSURED         120
TCP C0000201 D433 0A000065 0050 0A000015 0050 ESTABLISHED     899
"""


def service(*weights: int, **changed: object) -> dict[str, Any]:
    servers = [
        {"name": f"web{i}", "address": f"10.0.0.{20 + i}", "port": 80, "weight": weight, "backup": False}
        for i, weight in enumerate(weights, 1)
    ]
    place = {"protocol": "tcp", "address": "10.0.0.100", "port": 80, "forwarding": "direct", "scheduler": "wrr"}
    return {**place, "backend": "shop", "check": {"type": "none"}, "servers": servers, **changed}


def test_a_server_that_the_kernel_lacks_is_down() -> None:
    assert table.server_states(table.parse(TABLE), [service(3, 0, 1)])["shop"] == {
        "web1": {"up": True, "drained": False, "connections": 7},
        "web2": {"up": True, "drained": True, "connections": 1},
        "web3": {"up": False, "drained": False, "connections": 0},
    }
    samples = list(reports.samples(table.parse(TABLE), [service(3, 0)]))
    assert ("lvs_connections", {"address": "10.0.0.100", "state": "active"}, 8) in samples


def test_manual_changes_are_named_and_foreign_services_are_not() -> None:
    found = table.parse(TABLE)
    assert list(table.differences(found, [service(3, 0, 1)])) == []
    assert list(table.differences(found, [service(1, scheduler="wlc"), service(port=81)])) == [
        "tcp 10.0.0.100:80 has the scheduler wrr",
        "tcp 10.0.0.100:80 gives 10.0.0.21:80 the weight 3",
        "tcp 10.0.0.100:80 has the unknown server 10.0.0.22:80",
        "the kernel has no service tcp 10.0.0.100:81",
    ]


def test_only_a_healthy_server_counts_as_lost() -> None:
    row = service(1, check={"type": "tcp", "timeout_ms": 5000})
    with socket.create_server(("127.0.0.1", 0)) as server:
        row["servers"][0] |= {"address": "127.0.0.1", "port": server.getsockname()[1]}
        assert len(list(table.lost_servers(table.parse(TABLE), [row]))) == 1
    assert list(table.lost_servers(table.parse(TABLE), [row])) == []


def test_a_reload_waits_for_removed_and_newly_drained_servers() -> None:
    def leaving(*weights: int) -> list[str]:
        old, new = {"services": [service(3, 0)]}, {"services": [service(*weights)]}
        return [address for _, address in director.leaving_servers(table.parse(TABLE), old, new)]

    assert leaving(3, 0) == []
    assert leaving(0, 1) == ["10.0.0.21:80"]
    assert leaving(3) == ["10.0.0.22:80"]


def test_open_connections_and_sticky_clients_are_sent() -> None:
    [message] = connections.messages(connections.entries(CONNECTIONS.splitlines(), [service(1)]), 100)
    addresses = "c0000201 0a000064 0a000015"
    assert message == bytes.fromhex(
        "00 64 0050 02 01 0000"
        f"00 06 0024 00000003 0001 d431 0050 0050 00000000 00000383 {addresses}"
        f"00 06 0024 00001103 0001 0000 0050 0050 00000000 00000078 {addresses}"
    )


def test_many_connections_are_split_into_messages_that_fit_the_mtu() -> None:
    rows = connections.entries(CONNECTIONS.splitlines()[1:2] * 100, [service(1)])
    messages = list(connections.messages(rows, 1))
    assert sum(message[4] for message in messages) == 100
    assert max(map(len, messages)) <= 1280 - 28


def test_changes_are_undone_except_for_what_the_machine_had(tmp_path: Path) -> None:
    def create(name: str) -> Change:
        return Change(*(f"{command} {tmp_path}/{name}.file" for command in ("touch", "rm", "test -e")))

    def files_after(*names: str) -> set[str]:
        changes.apply(list(map(create, names)), tmp_path / "record")
        return {path.stem for path in tmp_path.glob("*.file")}

    (tmp_path / "theirs.file").touch()
    assert files_after("theirs", "old") == {"theirs", "old"}
    assert files_after("theirs", "new") == {"theirs", "new"}
    (tmp_path / "new.file").unlink()
    assert files_after("new") == {"theirs", "new"}
    assert files_after() == {"theirs"}


def test_the_inspection_lists_all_kinds_of_services() -> None:
    assert virtual_services(TABLE) == [
        "tcp 10.0.0.100:80",
        "fwmark 7",
        "udp [2001:0db8:0000:0000:0000:0000:0000:0001]:53",
    ]
