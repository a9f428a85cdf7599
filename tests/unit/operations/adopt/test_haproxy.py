"""Typical haproxy configurations are translated to a load balancer of a topology."""

from typing import Any

import pytest

from cluster_cli.operations.adopt.balancer import Balancer
from cluster_cli.operations.adopt.haproxy.balancer import haproxy_balancer
from cluster_cli.operations.adopt.listening import Addresses
from cluster_cli.operations.adopt.source import strip_sources

FILE = "/etc/haproxy/haproxy.cfg"
NODES = {"10.0.0.21": "app1"}
DEFAULTS = "defaults\n  mode http\n  timeout client 30s\n"
OWN_HEADERS = {"forwarded_headers": False}
BACKEND = "backend app\n  server app1 10.0.0.21:3000\n"


def parse_balancer(
    *texts: str, edited: tuple[str, ...] = (), shared: tuple[str, ...] = ("10.0.0.100",)
) -> Balancer:
    """Return the load balancer that is derived from configuration files with these contents."""
    files = {f"/etc/haproxy/{number}.cfg" if number else FILE: text for number, text in enumerate(texts)}
    balancer = haproxy_balancer(files, Addresses("lb1", NODES, shared), edited)
    assert balancer
    return balancer


def parse_frontends(text: str) -> dict[str, Any]:
    """Return the frontends that are derived from `text`, after adding defaults and a backend to it."""
    return dict(strip_sources(parse_balancer(DEFAULTS + text + BACKEND).frontends))


def parse_backend(text: str) -> dict[str, Any]:
    """Return the backend that is derived from these configuration lines."""
    web = "frontend web\n  bind :80\n  default_backend app\nbackend app\n"
    settings = strip_sources(parse_balancer(DEFAULTS + web + text).settings)
    return dict(settings["backends"]["app"])


def test_comments_tabs_and_several_files_are_read() -> None:
    first = "# ours\nglobal\n\tmaxconn 5000 # many\ndefaults\n\tmode http\n\n"
    second = (
        "frontend Web_Site\n\tbind\t*:80\n\tdefault_backend App_1\nbackend App_1\n\tserver a 10.0.0.21:80 check\n"
    )
    balancer = parse_balancer(first, second)
    assert strip_sources(balancer.frontends) == {"web-site": {"bind": 80, "backend": "app-1", **OWN_HEADERS}}
    assert strip_sources(balancer.settings["max_connections"]) == 5000
    assert str(balancer.frontends["web-site"]["bind"].source) == "lb1:/etc/haproxy/1.cfg:2"
    assert balancer.notes == []


def test_each_port_becomes_a_frontend_and_http_redirects_to_https() -> None:
    text = (
        "frontend web\n  bind 10.0.0.100:80\n  bind 10.0.0.100:443 ssl crt /etc/haproxy/certs/shop.pem alpn h2\n"
        "  http-request redirect scheme https code 301 unless { ssl_fc }\n  default_backend app\n"
    )
    pem = "certificates/shop.pem"
    assert parse_frontends(text) == {
        "web": {"bind": 80, "address": "10.0.0.100", "redirect": "web-443"},
        "web-443": {
            "bind": 443,
            "address": "10.0.0.100",
            "tls": {"certificate": pem, "key": pem},
            "backend": "app",
            **OWN_HEADERS,
        },
    }


def test_host_names_become_routes() -> None:
    text = (
        "frontend web\n  bind :80\n  acl api hdr(host) -i api.example.com\n"
        "  acl old req.hdr(Host) old.example.com\n"
        "  use_backend app if api or old\n  default_backend app\n"
    )
    routes = [{"hosts": ["api.example.com", "old.example.com"], "backend": "app"}]
    assert parse_frontends(text)["web"] == {"bind": 80, "backend": "app", "routes": routes, **OWN_HEADERS}


@pytest.mark.parametrize("condition", ["api !admin", "api admin", "admin"])
def test_other_conditions_are_copied_as_lines(condition: str) -> None:
    text = (
        "frontend web\n  bind :80\n  acl api hdr(host) api.example.com\n  acl admin path_beg /admin\n"
        f"  use_backend app if {condition}\n  default_backend app\n"
    )
    frontend = parse_frontends(text)["web"]
    assert "routes" not in frontend
    assert frontend["config"].splitlines()[-1] == f"use_backend app if {condition}"


def test_servers_keep_their_parameters() -> None:
    text = (
        "  default-server inter 1s fall 2\n  server one 10.0.0.21:3000 check weight 5 maxconn 9\n"
        "  server two app.example.net:3001 check backup\n"
    )
    assert parse_backend(text) == {
        "port": 3000,
        "servers": {
            "one": {"node": "app1", "weight": 5, "options": "maxconn 9"},
            "two": {"address": "app.example.net", "port": 3001},
        },
        "backup": ["two"],
        "check": {"type": "tcp", "interval": "1s", "timeout": "1s", "fall": 2},
    }


@pytest.mark.parametrize("line", ["option httpchk", "option httpchk HEAD /ready", "option httpchk GET /ready"])
def test_a_health_check_keeps_its_request(line: str) -> None:
    backend = parse_backend(f"  {line}\n  http-check expect status 200\n  server one 10.0.0.21:3000 check\n")
    assert backend["check"] == {"type": "tcp", "interval": "2s", "timeout": "2s", "fall": 3}
    assert backend["config"] == f"{line}\nhttp-check expect status 200"


def test_default_server_applies_only_to_later_servers() -> None:
    backend = parse_backend(
        " server a 10.0.0.21:80 weight 100\n default-server backup weight 2\n server dr 10.0.0.21:81\n"
        " server b 10.0.0.21:82 no-backup\n"
    )
    assert backend["backup"] == ["dr"]
    assert [server["weight"] for server in backend["servers"].values()] == [100, 2, 2]


@pytest.mark.parametrize("option", [r'agent-send "get weight\n"', r"agent-send ping\n", "agent-send check"])
def test_server_parameters_keep_their_text(option: str) -> None:
    assert parse_backend(f" server a 10.0.0.21:80 {option}\n")["servers"]["a"]["options"] == option


@pytest.mark.parametrize(
    ("page", "is_copied"),
    [
        ("503 /etc/haproxy/errors/shop.http", True),
        ("503 /etc/haproxy/errors/502.http", True),
        ("504 /etc/haproxy/errors/504.http", True),
        ("503 /etc/haproxy/errors/503.http", False),
    ],
)
def test_only_the_packaged_error_pages_are_dropped(page: str, is_copied: bool) -> None:
    text = f"{DEFAULTS}  errorfile {page}\nfrontend web\n  bind :80\n  default_backend app\n{BACKEND}"
    balancer = parse_balancer(text, edited=("/etc/haproxy/errors/504.http",))
    assert (page in str(strip_sources(balancer.settings))) is is_copied


def test_a_copied_listen_section_is_not_also_a_backend() -> None:
    balancer = parse_balancer(f"{DEFAULTS}listen app\n  bind 127.0.0.1:80\n  server a 10.0.0.21:80\n")
    assert (balancer.settings["backends"], [note.text for note in balancer.notes]) == ({}, ["listen app"])


def test_passwords_are_never_copied() -> None:
    text = f"{DEFAULTS}frontend web\n  bind :80\n  default_backend app\n{BACKEND}"
    lines = "userlist people\n  user anna insecure-password geheim\nlisten stats\n  bind :8404\n  stats enable\n"
    balancer = parse_balancer(text + lines + "  stats auth admin:geheim\n")
    assert "geheim" not in str(strip_sources(balancer.settings)) + str(balancer.notes)
    assert strip_sources(balancer.settings["stats"]) == {"port": 8404}
    assert sorted(row.source.line for row in balancer.notes) == [10, 14]


def test_a_section_without_a_backend_is_copied_and_its_port_opened() -> None:
    text = f"{DEFAULTS}frontend web\n  bind :80\n  default_backend app\n{BACKEND}"
    balancer = parse_balancer(text + "frontend ping\n  bind :81\n  http-request return status 200\n")
    copy = (
        "defaults\n  mode http\n  timeout client 30s\nfrontend ping\n  bind :81\n  http-request return status 200"
    )
    assert strip_sources(balancer.settings["config"]) == copy
    assert list(balancer.ports) == [81]
