"""Rate limits of haproxy's frontends."""

from pathlib import Path

from .role_files import block, written

TOPOLOGY = """
name: shop
provider: podman
nodes: {{lb1: {{}}, app1: {{}}}}
load_balancers:
  edge:
    nodes: [lb1]
    frontends:
      shop: {{bind: 80, backend: shop, limit: 100/10s, {frontend}}}
    backends:
      shop: {{nodes: [app1], port: 3000, {backend}}}
"""


def configuration(folder: Path, frontend: str, backend: str) -> str:
    """Return haproxy.cfg for a frontend and a backend with the same name, and with these further fields."""
    (folder / "topology.yml").write_text(TOPOLOGY.format(frontend=frontend, backend=backend))
    return written(folder / "topology.yml")["haproxy.cfg"]


def test_the_table_of_a_limit_does_not_have_the_name_of_another_table(tmp_path: Path) -> None:
    """A table has the name of its section, and haproxy refuses two tables with one name."""
    text = configuration(tmp_path, "", "sticky: source")
    assert "http-request track-sc0 src table _limit_shop" in block(text, "frontend shop")
    assert not any(line.startswith("stick-table") for line in block(text, "frontend shop"))
    assert block(text, "backend _limit_shop")[0].startswith("stick-table")


def test_clients_behind_a_proxy_have_separate_limits(tmp_path: Path) -> None:
    """haproxy applies `tcp-request connection` before it reads the client's address from the PROXY protocol."""
    lines = block(configuration(tmp_path, "mode: tcp, accept_proxy: true", "mode: tcp"), "frontend shop")
    assert "tcp-request session track-sc0 src" in lines
    assert "tcp-request session reject if { sc_conn_rate(0) gt 100 }" in lines
