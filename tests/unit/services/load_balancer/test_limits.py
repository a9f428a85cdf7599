"""Tests for the rate limits of haproxy's frontends."""

from pathlib import Path

from .role_files import block, render_files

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
    return render_files(folder / "topology.yml")["haproxy.cfg"]


def test_the_stick_table_of_a_limit_has_a_unique_name(tmp_path: Path) -> None:
    """The stick table of a frontend's rate limit is in a separate section, `_limit_shop`.

    A table gets the name of its section, and haproxy refuses two tables with the same name. A table in the
    frontend `shop` would therefore clash with the table of the backend `shop`.
    """
    text = configuration(tmp_path, "", "sticky: source")
    assert "http-request track-sc0 src table _limit_shop" in block(text, "frontend shop")
    assert not any(line.startswith("stick-table") for line in block(text, "frontend shop"))
    assert block(text, "backend _limit_shop")[0].startswith("stick-table")


def test_clients_behind_a_proxy_have_separate_limits(tmp_path: Path) -> None:
    """With the PROXY protocol, the rate limit uses `tcp-request session`, which sees the client's address.

    `tcp-request connection` would see only the proxy's address, because haproxy applies it before it reads the
    PROXY header.
    """
    lines = block(configuration(tmp_path, "mode: tcp, accept_proxy: true", "mode: tcp"), "frontend shop")
    assert "tcp-request session track-sc0 src" in lines
    assert "tcp-request session reject if { sc_conn_rate(0) gt 100 }" in lines
