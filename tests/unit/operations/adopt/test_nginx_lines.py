"""`cluster adopt` silently drops no directive of an nginx configuration.

Each directive goes into the topology, is listed for the user to review, or sets something that `cluster` sets
anyway.
"""

import pytest

from tests.unit.operations.adopt.test_adopt import adopt_machines, machine

MAIN = "{main}\nhttp {{\n{http}\nupstream app {{ server 10.0.0.21:3000; }}\n{servers}\n}}\n"
SITE = (
    "server {{\n listen 80;\n server_name {name};\n{lines}\n location / {{ proxy_pass http://app; {inner} }}\n}}\n"
)
TLS = " listen 443 ssl;\n ssl_certificate /etc/letsencrypt/live/{0}/fullchain.pem;\n"
TLS += " ssl_certificate_key /etc/letsencrypt/live/{0}/privkey.pem;\n"
COPIED = "it is copied as it is: "


def site(name: str = "one.example.com", lines: str = "", inner: str = "") -> str:
    """Return a server block that passes all requests to the application."""
    return SITE.format(name=name, lines=lines, inner=inner)


def adopt_servers(
    monkeypatch: pytest.MonkeyPatch, *servers: str, http: str = "", main: str = ""
) -> tuple[str, list[str]]:
    """Adopt these server blocks. Return the topology and the directives listed for the user."""
    text = MAIN.format(main=main, http=http, servers="\n".join(servers or [site()]))
    adoption = adopt_machines(monkeypatch, machine(11, nginx=text), machine(12, nginx=text))
    assert adoption.problems == ()
    return adoption.text, [f"{row.text}: {row.why}" for row in adoption.notes if row.source.node == "lb11"]


@pytest.mark.parametrize(
    "line",
    ["auth_basic intern;", "deny 10.0.0.9;", "client_max_body_size 2m;", "new_directive of_the_next release;"],
)
def test_lines_of_one_of_several_sites_are_kept(monkeypatch: pytest.MonkeyPatch, line: str) -> None:
    text, listed = adopt_servers(monkeypatch, site(), site("two.example.com", line))
    assert line in text
    assert any(COPIED in row for row in listed)
    text, listed = adopt_servers(monkeypatch, site(lines=line))
    assert (line in text, listed) == (True, [])
    text, listed = adopt_servers(monkeypatch, site(), http=line)
    assert line in text


def test_each_site_keeps_its_certificate(monkeypatch: pytest.MonkeyPatch) -> None:
    text, _ = adopt_servers(
        monkeypatch, *(site(f"{name}.example.com", TLS.format(name)) for name in ("one", "two"))
    )
    assert "certificate: certificates/one/fullchain.pem" in text
    assert "names: [two.example.com]" in text
    assert "certificate: certificates/two/fullchain.pem" in text


@pytest.mark.parametrize(
    "lines",
    [
        "location /.well-known/acme-challenge/ { root /x; } location / { return 301 https://$host$request_uri; }",
        "return 301 https://other.example.com$request_uri;",
        "allow 10.0.0.0/8; deny all; return 301 https://$host$request_uri;",
    ],
)
def test_a_redirect_with_exceptions_is_copied(monkeypatch: pytest.MonkeyPatch, lines: str) -> None:
    tls_site = site(lines=TLS.format("one")).replace("listen 80;", "")
    text, _ = adopt_servers(monkeypatch, tls_site, f"server {{ listen 80; {lines} }}")
    assert "redirect: " not in text
    assert "\n        return 301 https://" in text or "\n          return 301 https://" in text


def test_a_plain_redirect_becomes_the_redirect_field(monkeypatch: pytest.MonkeyPatch) -> None:
    tls_site = site(lines=TLS.format("one")).replace("listen 80;", "")
    text, _ = adopt_servers(monkeypatch, tls_site, "server { listen 80; return 301 https://$host$request_uri; }")
    assert "redirect: port-443" in text


@pytest.mark.parametrize("listen", ["127.0.0.1:81", "81 proxy_protocol", "10.0.0.100:81; listen 10.0.0.9:81"])
def test_other_addresses_are_not_opened(monkeypatch: pytest.MonkeyPatch, listen: str) -> None:
    text, listed = adopt_servers(monkeypatch, site(), site().replace("listen 80", f"listen {listen}"))
    assert "bind: 81 " not in text or "address: 10.0.0.100" in text
    assert any("81" in row for row in listed)


@pytest.mark.parametrize(
    ("inner", "expected"),
    [
        ("proxy_set_header Host internal.example.com;", "proxy_set_header Host internal.example.com;"),
        ("proxy_set_header X-Api-Key abc;", "proxy_set_header X-Api-Key abc;"),
        ("proxy_redirect off;", "proxy_redirect off;"),
        ("proxy_read_timeout 600s;", "server_timeout: 600s"),
    ],
)
def test_location_lines_are_kept(monkeypatch: pytest.MonkeyPatch, inner: str, expected: str) -> None:
    assert expected in adopt_servers(monkeypatch, site(inner=inner))[0]
    assert expected in adopt_servers(monkeypatch, http=inner)[0]


def test_rules_of_a_location_still_apply_to_the_same_paths(monkeypatch: pytest.MonkeyPatch) -> None:
    admin = "location /admin { deny all; proxy_pass http://app; }"
    text, listed = adopt_servers(monkeypatch, site(lines=admin))
    assert ("whole_segments: false" in text, listed) == (True, [])


@pytest.mark.parametrize(
    ("lines", "http", "expected"),
    [
        ("location /app/ { proxy_pass http://app; }", "", "/app will no longer be redirected"),
        ("", "include /etc/nginx/missing.conf;", "include /etc/nginx/missing.conf: it is not in the topology"),
        ("listen 81 http2;", "", "HTTP/2 without TLS"),
        (
            "location /a { if (-f $document_root/down) { return 503; } proxy_pass http://app; }",
            "",
            "`$document_root`",
        ),
        ("if ($arg_a) { return 503; }", "error_page 503 /down.html;", "`error_page` also applies"),
        (
            "location /a { proxy_pass http://b; }",
            "upstream b { ip_hash; server 10.0.0.22; }",
            "another server once",
        ),
    ],
)
def test_differences_are_listed(monkeypatch: pytest.MonkeyPatch, lines: str, http: str, expected: str) -> None:
    _, listed = adopt_servers(monkeypatch, site(), site("two.example.com", lines), http=http)
    assert expected in str(listed)


def test_the_failure_limits_of_a_server_are_kept(monkeypatch: pytest.MonkeyPatch) -> None:
    upstream = "upstream other { server 10.0.0.22:80 max_fails=0 fail_timeout=30s; }"
    text, _ = adopt_servers(monkeypatch, site().replace("//app", "//other"), http=upstream)
    assert "max_fails=0 fail_timeout=30s" in text


def test_lines_outside_of_http_are_listed(monkeypatch: pytest.MonkeyPatch) -> None:
    main = "load_module modules/x.so;\nuser www-data;\nevents { worker_connections 20000; }\nmail { auth_http x; }"
    _, listed = adopt_servers(monkeypatch, main=main)
    assert [row.partition(":")[0] for row in listed] == [
        "load_module modules/x.so",
        "worker_connections 20000",
        "mail",
    ]


def test_an_upstream_with_another_algorithm_is_copied(monkeypatch: pytest.MonkeyPatch) -> None:
    upstream = "upstream other { hash $request_uri; server 10.0.0.21:3001; }"
    text, _ = adopt_servers(monkeypatch, site(inner="").replace("//app", "//other"), http=upstream)
    assert "hash $request_uri;" in text


def test_upstreams_selected_by_a_map_are_copied(monkeypatch: pytest.MonkeyPatch) -> None:
    choice = "map $host $target { default shop; }\nupstream shop { server 10.0.0.22:80; }"
    text, _ = adopt_servers(monkeypatch, site().replace("//app", "//$target"), http=choice)
    assert "upstream shop {" in text


@pytest.mark.parametrize(("value", "expected"), [("1h30m", "5400s"), ("'1m 30'", "90s"), ("1w", "1d")])
def test_timeouts_keep_their_meaning(monkeypatch: pytest.MonkeyPatch, value: str, expected: str) -> None:
    assert (
        f"server_timeout: {expected} " in adopt_servers(monkeypatch, site(inner=f"proxy_read_timeout {value};"))[0]
    )


@pytest.mark.parametrize(
    ("line", "setting"),
    [
        ("proxy_cache_path /var/cache/shop keys_zone=shop:1m;", "`ReadWritePaths=/var/cache/shop`"),
        ("proxy_temp_path /srv/spool 1 2;", "`ReadWritePaths=/srv/spool`"),
        ("client_body_temp_path /home/shop/body;", "`ReadWritePaths=/home/shop/body`, `ProtectHome=read-only`"),
        ("proxy_cache_path /tmp/shop/cache keys_zone=shop:1m;", "`ReadWritePaths=/tmp`, `PrivateTmp=no`"),
        ("server { listen 81; access_log /var/log/nginx-shop/$host/all.log; }", "=/var/log/nginx-shop`"),
        ("server { listen 81; error_log logs/error.log; }", "`ReadWritePaths=/usr/share/nginx/logs`"),
    ],
)
def test_lines_that_write_outside_the_sandbox_are_listed(
    monkeypatch: pytest.MonkeyPatch, line: str, setting: str
) -> None:
    _, listed = adopt_servers(monkeypatch, http=line)
    (warning,) = [row for row in listed if "sandbox" in row]
    assert setting in warning


@pytest.mark.parametrize(
    "line",
    [
        "proxy_cache_path /var/lib/nginx/shop keys_zone=shop:1m;",
        "server { listen 81; access_log /var/log/nginx/shop.log; error_log stderr; }",
        "server { listen 81; access_log off; error_log syslog:server=unix:/dev/log; }",
        "server { listen 81; error_log /dev/null; }",
        "access_log /srv/shop.log;",  # this line is not copied
    ],
)
def test_lines_that_work_in_the_sandbox_get_no_warning(monkeypatch: pytest.MonkeyPatch, line: str) -> None:
    assert not any("sandbox" in row for row in adopt_servers(monkeypatch, http=line)[1])
