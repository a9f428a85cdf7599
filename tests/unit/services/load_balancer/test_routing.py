"""Routes are converted to a table of hosts, from which haproxy and nginx choose the backend of a request."""

from pathlib import Path

import pytest

from cluster_cli.services.load_balancer.routing import host_entries
from cluster_cli.topology.frontends import Frontend
from tests.unit.services.load_balancer.role_files import render_files

ROUTES = [
    {"hosts": ["www.example.com"], "paths": ["/news"], "backend": "news"},
    {"hosts": ["*.example.com"], "paths": ["/news/old", "/api"], "backend": "wild"},
    {"hosts": ["*.eu.example.com"], "backend": "europe"},
    {"paths": ["/api/v2", "/static/"], "backend": "everyone"},
]


def choose_backend(host: str, path: str) -> str:
    """Choose a backend as nginx does: find the most specific host name, then that host's first matching path."""
    frontend = Frontend.model_validate({"bind": 80, "backend": "rest", "routes": ROUTES})
    for row in host_entries(frontend, {}):
        names = row["names"]
        if names and not any(host == name or (name[0] == "*" and host.endswith(name[1:])) for name in names):
            continue
        matching = (route for route in row["paths"] if f"{path}/".startswith(route["path"].rstrip("/") + "/"))
        return next((str(route["backend"]) for route in matching), "rest")
    return "rest"


@pytest.mark.parametrize(
    ("host", "path", "backend"),
    [
        ("www.example.com", "/news/old", "news"),  # the host is more important than the length of the path
        ("www.example.com", "/api/v2", "wild"),
        ("www.example.com", "/static/a.css", "everyone"),
        ("www.example.com", "/", "rest"),
        ("a.eu.example.com", "/news/old", "europe"),
        ("b.example.com", "/news/old/1", "wild"),
        ("b.example.com", "/news", "rest"),
        ("other.org", "/api/v2/x", "everyone"),
        ("other.org", "/api", "rest"),
    ],
)
def test_most_specific_route_applies(host: str, path: str, backend: str) -> None:
    assert choose_backend(host, path) == backend


def test_host_names_with_the_same_paths_are_grouped() -> None:
    routes = [{"hosts": ["b.org", "a.org"], "backend": "one"}, {"hosts": ["c.org"], "backend": "two"}]
    frontend = Frontend.model_validate({"bind": 80, "backend": "rest", "routes": routes})
    assert [row["names"] for row in host_entries(frontend, {})] == [["c.org"], ["a.org", "b.org"], []]


def test_each_host_name_gets_its_certificate() -> None:
    frontend = Frontend.model_validate({"bind": 443, "backend": "rest", "routes": ROUTES[:1]})
    certificates = {
        name: row.get("certificate")
        for row in host_entries(frontend, {"*.example.com": "wild"})
        for name in row["names"]
    }
    assert certificates == {"www.example.com": "wild", "*.example.com": "wild"}


@pytest.mark.parametrize(("engine", "rule"), [("haproxy", "-m beg '/v2'\n"), ("nginx", 'location ~ "^/v2" {')])
def test_partial_paths_without_forwarded_headers(tmp_path: Path, engine: str, rule: str) -> None:
    (tmp_path / "topology.yml").write_text(f"""
name: shop
provider: podman
network: {{subnet: 10.0.0.0/24}}
nodes: {{lb: {{}}, app: {{}}}}
load_balancers:
  edge:
    engine: {engine}
    nodes: [lb]
    backends: {{app: {{nodes: [app], port: 8000}}}}
    frontends:
      web:
        bind: 80
        backend: app
        forwarded_headers: false
        routes: [{{paths: [/v2], whole_segments: false, backend: app}}]
""")
    (text,) = render_files(tmp_path / "topology.yml").values()
    assert rule in text
    assert "X-Forwarded" not in text
    assert "forwardfor" not in text
