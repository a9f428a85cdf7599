"""Each server's share of the requests is compared with its weight in the topology."""

from cluster_cli.operations.bench.servers import server_shares, total_requests
from cluster_cli.render.load import parse

TOPOLOGY = """
name: shop
provider: podman
network: {subnet: 10.89.40.0/24}
nodes: {lb1: {}, web1: {weight: 3}, web2: {}, web3: {drained: true}}
load_balancers:
  edge:
    nodes: [lb1]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [web1, web2, web3], port: 80}}
web: {shop: {nodes: [web1, web2, web3]}}
"""
# from haproxy 2.6, without the other columns
STAT = "# pxname,svname,stot\nshop,FRONTEND,{0}\nshop,web1,{1}\nshop,web2,{2}\nshop,web3,0\nshop,BACKEND,{0}\n"


def percentages(topology: str, web1: int, web2: int) -> dict[str, tuple[float, float | None]]:
    """Return the measured and the expected share of each server, summed over two load balancers."""
    parsed = parse(topology)
    before = total_requests([STAT.format(100, 50, 50)])
    after = total_requests([STAT.format(100 + web1 + web2, 50 + web1, 50 + web2), STAT.format(0, 0, 0)])
    rows = server_shares(parsed, parsed.load_balancers["edge"].backends, before, after)
    return {row.server: (row.percent, row.by_weight) for row in rows}


def test_a_drained_server_is_expected_to_get_no_requests() -> None:
    assert percentages(TOPOLOGY, 74, 26) == {"web1": (74, 75), "web2": (26, 25), "web3": (0, 0)}


def test_no_share_is_expected_if_clients_are_sticky_by_address() -> None:
    sticky = TOPOLOGY.replace("port: 80}}\nweb", "port: 80, sticky: source}}\nweb")
    assert percentages(sticky, 10, 0) == {"web1": (100, None), "web2": (0, None), "web3": (0, None)}


def test_a_backend_without_requests_is_omitted() -> None:
    assert percentages(TOPOLOGY, 0, 0) == {}
