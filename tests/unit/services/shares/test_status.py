"""The state of a share is derived from the replies of its nodes."""

from typing import Any

from cluster_cli.render.load import parse
from cluster_cli.services.shares.status import describe_share, problems, table_rows

TOPOLOGY = parse("""
name: shop
network: {subnet: 10.0.0.0/24}
nodes:
  fs1: {address: 10.0.0.11}
  fs2: {address: 10.0.0.12}
  fs3: {address: 10.0.0.13}
  web1: {address: 10.0.0.21}
shares: {uploads: {nodes: [fs1, fs2, fs3], mount: {path: /srv/uploads, nodes: [web1]}}}
""")
UP = {"uploads": {"up": True, "unhealed": 0}}


def document(copies: dict[str, Any], *, mounted: bool = True) -> dict[str, Any]:
    row = describe_share(TOPOLOGY, "uploads", copies, {"web1": {"uploads": mounted}})
    return {"shares": {"uploads": row}, "nodes": {node: {"reachable": True} for node in TOPOLOGY.nodes}}


def test_a_healthy_share_has_no_problems() -> None:
    status = document({"fs1": UP, "fs2": UP, "fs3": UP})
    assert list(problems(TOPOLOGY, status)) == []
    assert list(table_rows(status["shares"])) == [
        ("share uploads", "fs1 up, fs2 up, fs3 up"),
        ("  at /srv/uploads", "web1"),
    ]


def test_problems_name_what_is_missing() -> None:
    status = document({"fs1": {"uploads": {"up": True, "unhealed": 7}}, "fs2": {}, "fs3": {}}, mounted=False)
    assert [problem.text for problem in problems(TOPOLOGY, status)] == [
        "share uploads: most of its bricks are down, so it cannot be used",
        "fs2: its brick of share uploads is down",
        "fs3: its brick of share uploads is down",
        "share uploads: 7 files are not yet the same on all bricks",
        "web1: share uploads is not mounted at /srv/uploads",
    ]
