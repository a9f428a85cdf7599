"""Typical nginx configurations are translated to a load balancer of a topology."""

from pathlib import Path
from typing import Any

from cluster_cli.operations.adopt.listening import Addresses
from cluster_cli.operations.adopt.nginx.balancer import nginx_balancer
from cluster_cli.operations.adopt.source import strip_sources
from cluster_node.sent.adopt.configuration import read_with_includes

MAIN = "http {\n\tsendfile on;\n\tinclude conf.d/*.conf;\n  include /etc/nginx/sites-enabled/*;\n}\n"
UPSTREAM = "upstream shop {\n  least_conn; server 10.0.0.21:3000 weight=2;\n  server 10.0.0.22:3000; # new\n}\n"


def balancer_settings(site: str) -> dict[str, Any] | None:
    """Return the load balancer settings that are derived from MAIN, UPSTREAM and the site file `site`."""
    files = {"nginx.conf": MAIN, "conf.d/shop.conf": UPSTREAM, "sites-enabled/shop": site}
    paths = {f"/etc/nginx/{name}": text for name, text in files.items()}
    balancer = nginx_balancer(paths, Addresses("lb1", {"10.0.0.21": "app1"}, []))
    return dict(strip_sources(balancer.settings)) if balancer else None


def test_sites_become_frontends_with_routes() -> None:
    result = balancer_settings(
        "server { listen 80 default_server; listen [::]:80 default_server;\n"
        "  location / { proxy_pass http://shop; }\n}\n"
        "server {\n  listen 80; server_name api.example.com;\n  location / {\n"
        "    proxy_pass http://10.0.0.22:4000;\n"
        "    proxy_set_header Host $host;\n    proxy_read_timeout 90;\n  }\n}\n"
    )
    route = {"hosts": ["api.example.com"], "backend": "backend-10-0-0-22"}
    assert result
    configs = [entry.pop("config") for kind in ("frontends", "backends") for entry in result[kind].values()]
    assert configs[0] == "client_max_body_size 1m;"
    assert "proxy_set_header Host shop;" in configs[1]
    assert "proxy_set_header Host $host;" in configs[2]
    assert result == {
        "engine": "nginx",
        "frontends": {"port-80": {"bind": 80, "backend": "shop", "routes": [route]}},
        "backends": {
            "shop": {
                "port": 3000,
                "servers": {"app1": {"node": "app1", "weight": 2}, "server2": {"address": "10.0.0.22"}},
                "balance": "leastconn",
            },
            "backend-10-0-0-22": {
                "port": 4000,
                "servers": {"server1": {"address": "10.0.0.22"}},
                "server_timeout": "90s",
            },
        },
    }


def test_a_site_that_serves_static_files_is_copied() -> None:
    result = balancer_settings(
        "server { listen 80; location / { proxy_pass http://shop; } }\nserver { listen 81; root /srv/www; }\n"
    )
    assert result
    assert result["config"] == "server {\n  listen 81;\n  root /srv/www;\n  client_max_body_size 1m;\n}"


def test_a_web_server_is_not_a_load_balancer() -> None:
    assert balancer_settings("server { listen 80; root /srv/www; }") is None
    assert balancer_settings("server { listen 80; location / { proxy_pass http://127.0.0.1:3000; } }") is None


def test_all_includes_of_a_line_are_read(tmp_path: Path) -> None:
    for name in "abc":
        (tmp_path / name).write_text("")
    (tmp_path / "main").write_text(
        f"server {{include {tmp_path}/a; include {tmp_path}/b; }} # include {tmp_path}/c;\n"
    )
    texts: dict[str, str] = {}
    read_with_includes("nginx", tmp_path / "main", texts)
    assert [Path(path).name for path in texts] == ["main", "a", "b"]
