"""A disk or a node leaves Ceph only if its failure domain, or the others, have room for its data."""

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.ceph import room

TIB = 1 << 40


def check(monkeypatch, nodes, full, leaving=(), new=(), dead=(), out=(), **settings):
    """Check a cluster with these numbers of disks of 1 TiB by node. `new` has a node and a size in TiB."""
    places = [node for node, count in nodes.items() for _ in range(count)]
    ids = range(len(places))
    osds = [
        {"id": n, "name": f"osd.{n}", "type": "osd", "crush_weight": 1, "reweight": int(n not in out)} for n in ids
    ]
    hosts = [{"name": it, "type": "host", "children": [n for n in ids if places[n] == it]} for it in nodes]
    osd_map = {
        "osds": [{"osd": n, "uuid": f"u{n}"} for n in ids],
        "pools": [{"pool": 1, "pool_name": "rbd", "size": 3}],
        "nearfull_ratio": 0.85,
    }
    sizes = [0 if n in dead else TIB >> 10 for n in ids]
    replies = {
        ("osd", "df"): {"nodes": [{"id": n, "kb": sizes[n], "kb_used": int(full * sizes[n])} for n in ids]},
        ("df",): {"pools": [{"id": 1, "stats": {"stored": full * TIB * len(places) / 3}}]},
        ("osd", "dump"): osd_map,
        ("osd", "tree"): {"nodes": hosts + osds, "stray": []},
    }
    monkeypatch.setattr(room, "ask", lambda *args, **_: replies[args])
    listed = {node: [] for node in nodes}
    for n in (n for n in ids if n not in leaving):
        listed[places[n]].append({"path": f"/dev/{n}", "bytes": TIB, "osd_uuid": f"u{n}"})
    for node, size in new:
        listed[node].append({"path": "/dev/new", "bytes": int(size * TIB), "osd_uuid": ""})
    room.check({"sites": dict.fromkeys(nodes), "failure_domain": "node", "replicas": 3, **settings}, listed)


THREE, FOUR = dict.fromkeys("abc", 2), dict.fromkeys("abcd", 1)
SITES = {"sites": {"a": "x", "b": "y", "c": "z", "d": "z"}, "failure_domain": "site"}


@pytest.mark.parametrize(
    ("nodes", "full", "change", "reason"),
    [
        (THREE, 0.45, {"leaving": [0]}, "without osd.0 on a: osd.1 on a would be 90% full"),
        (THREE, 0.45, {"leaving": [0], "dead": [0]}, "osd.1 on a would be 90% full"),
        (THREE, 0.6, {"leaving": [0], "new": [("a", 0.25)]}, "on a would be 96% full"),
        (FOUR, 0.7, {"leaving": [3]}, "would be 93% full"),
        (dict.fromkeys("abcde", 1), 0.55, {"leaving": [3, 4]}, "would be 92% full"),
        ({"a": 2, "b": 2, "c": 1, "d": 1}, 0.5, {"leaving": [5], **SITES}, "osd.4 on c would be 100% full"),
        (FOUR, 0.7, {"replicas": 4}, "for more copies"),
        (FOUR, 0.1, {"leaving": [2, 3]}, "only 2 nodes"),
    ],
)
def test_a_change_without_room_is_refused(monkeypatch, nodes, full, change, reason):
    with pytest.raises(RefusedError, match=reason):
        check(monkeypatch, nodes, full, **change)


@pytest.mark.parametrize(
    ("nodes", "full", "change"),
    [
        (THREE, 0.4, {"leaving": [0]}),
        (THREE, 0.9, {}),
        (THREE, 0.9, {"leaving": [0], "new": [("a", 2)]}),
        (THREE, 0.8, {"leaving": [0], "dead": [0], "new": [("a", 1)]}),
        (THREE, 0.88, {"leaving": [0], "dead": [0], "new": [("a", 1)]}),
        (dict.fromkeys("abc", 1), 0.5, {"leaving": [0], "dead": [0, 1], "out": [0, 1], "new": [("a", 1)]}),
        (FOUR, 0.6, {"leaving": [3]}),
    ],
)
def test_a_change_with_room_passes(monkeypatch, nodes, full, change):
    check(monkeypatch, nodes, full, **change)
