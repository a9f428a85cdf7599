"""Tests for the events that a load balancer counts as a failure of a server."""

from pathlib import Path

import pytest

from .role_files import render_files

TOPOLOGY = """
name: shop
provider: podman
nodes: {{lb1: {{}}, app1: {{}}, app2: {{}}}}
load_balancers:
  edge:
    engine: {engine}
    nodes: [lb1]
    frontends:
      web: {{bind: 80, backend: pages}}
      calls: {{bind: 81, backend: calls}}
      mail: {{bind: 25, mode: tcp, backend: mail}}
    backends:
      pages: {{nodes: [app1, app2], port: 3000, {more}}}
      calls: {{nodes: [app1, app2], port: 3002, protocol: grpc}}
      mail: {{nodes: [app1], port: 2525, mode: tcp}}
"""


def config_lines(folder: Path, engine: str, extra: str = "") -> list[str]:
    """Return the lines of the configuration file, with `extra` as further fields of the backend `pages`."""
    (folder / "topology.yml").write_text(TOPOLOGY.format(engine=engine, more=extra))
    (text,) = render_files(folder / "topology.yml").values()
    return [line.strip() for line in text.splitlines()]


@pytest.mark.parametrize("more", ["", "server_timeout: 9s"])
def test_nginx_counts_only_errors_timeouts_and_status_502_as_failures(tmp_path: Path, more: str) -> None:
    """nginx retries a request on another server only after an error, a timeout or status 502.

    The list must stay short, because nginx counts each of these events as a failure of the server, and stops using
    a server that has failed.
    """
    # "on;" belongs to the backend in TCP mode
    conditions = {line.partition("next_upstream ")[2] for line in config_lines(tmp_path, "nginx", more)} - {
        "",
        "on;",
    }
    assert conditions == {"error timeout http_502;"}


def test_haproxy_closes_connections_to_unresponsive_servers(tmp_path: Path) -> None:
    """Each `server` line has the option tcp-ut, which closes a connection whose data stays unacknowledged.

    Unlike a failed health check, tcp-ut also closes connections that were opened before a reload. The option must
    be on each line, because haproxy 2.6 ignores it in `default-server`.
    """
    servers = [
        line.split()[1]
        for line in config_lines(tmp_path, "haproxy")
        if line.startswith("server ") and " tcp-ut " in line
    ]
    assert servers == ["app1", "app2", "app1", "app2", "app1"]


def test_clients_cannot_use_all_connections_of_haproxy(tmp_path: Path) -> None:
    """The limit for client connections is below haproxy's global limit, so some connections always stay free.

    Otherwise, a load balancer at its connection limit would fail its health check and give up its virtual IP.
    """
    config = config_lines(tmp_path, "haproxy")
    global_max, frontend_max = (int(line.split()[1]) for line in config if line.startswith("maxconn "))
    client_limits = {int(line.split()[-2]) for line in config if line.startswith("tcp-request connection reject ")}
    assert config.count("tcp-request connection set-var(sess.clients) fe_conn(web)") == 3
    assert frontend_max == 4000
    assert all(frontend_max < limit < global_max for limit in client_limits)
    assert client_limits
