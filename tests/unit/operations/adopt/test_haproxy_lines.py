"""`cluster adopt` silently drops no line of a haproxy configuration.

Each line goes into the topology, is listed for the user to review, or sets something that `cluster` sets anyway.
"""

import pytest

from cluster_cli.render.load import parse
from tests.unit.operations.adopt.test_adopt import KEEPALIVED, adopt_machines, machine

SITE = "defaults\n  mode http\n{defaults}\nfrontend web\n{web}\n  default_backend app\n"
BACKEND = "backend app\n{app}  server app1 10.0.0.21:3000 check\n"
TLS = "  bind *:80\n  bind *:443 ssl crt /etc/haproxy/certs/shop.pem\n"


def adopt_lines(
    monkeypatch: pytest.MonkeyPatch, web: str = "  bind *:80", defaults: str = "", app: str = "", extra: str = ""
) -> tuple[str, list[str]]:
    """Adopt a configuration with these lines. Return the topology and the lines listed for the user."""
    text = SITE.format(defaults=defaults, web=web) + BACKEND.format(app=app) + extra
    keepalived = KEEPALIVED.replace("10.0.0.100/24", "10.0.0.100/24\n10.0.0.101/24\n")
    adoption = adopt_machines(monkeypatch, machine(11, text, keepalived), machine(12, text, keepalived))
    assert adoption.problems == ()
    return adoption.text, [f"{row.text}: {row.why}" for row in adoption.notes if row.source.node == "lb11"]


@pytest.mark.parametrize(
    "line",
    [
        "monitor-uri /ping",
        "option forwardfor header X-Client except 10.0.0.9",
        "maxconn 500",
        "log 10.0.0.9:514 local0",
        "timeout client 5s",
        "http-request deny unless { src 10.0.0.0/8 }",
        "some-new-directive of the next release",
    ],
)
def test_frontend_lines_are_kept(monkeypatch: pytest.MonkeyPatch, line: str) -> None:
    text, _ = adopt_lines(monkeypatch, f"  bind *:80\n  {line}", "  timeout client 30s")
    assert line in text
    text, _ = adopt_lines(monkeypatch, defaults=f"  timeout client 30s\n  {line}")
    assert line in text or (line, "client: 5s" in text) == ("timeout client 5s", True), text


@pytest.mark.parametrize(
    "line", ["fullconn 50", "option abortonclose", "timeout queue 60s", "option redispatch 3"]
)
def test_backend_lines_are_kept(monkeypatch: pytest.MonkeyPatch, line: str) -> None:
    assert line in adopt_lines(monkeypatch, app=f"  {line}\n")[0]
    assert line in adopt_lines(monkeypatch, defaults=f"  {line}\n")[0]


@pytest.mark.parametrize(
    "bind",
    [
        "127.0.0.1:80",
        "*:80 interface eth1",
        "*:443 ssl crt /etc/haproxy/certs/shop.pem ca-file /etc/haproxy/clients.pem verify required",
        "*:443 ssl crt /etc/haproxy/certs/",
        "*:8000-8010",
    ],
)
def test_a_frontend_with_other_addresses_or_certificates_is_copied(
    monkeypatch: pytest.MonkeyPatch, bind: str
) -> None:
    text, listed = adopt_lines(monkeypatch, f"  bind {bind}")
    assert f"  bind {bind}\n" in text
    assert "\n    frontends: {}\n" in text
    assert any(row.startswith("frontend web: it is copied as it is: ") for row in listed)


def test_a_frontend_whose_backends_have_conditions_is_copied(monkeypatch: pytest.MonkeyPatch) -> None:
    admin = "frontend admin\n  bind *:81\n  use_backend app if { src 10.0.0.0/8 }\n"
    text, listed = adopt_lines(monkeypatch, extra=admin)
    assert "use_backend app if { src 10.0.0.0/8 }" in text
    assert any(row.startswith("frontend admin: it is copied as it is: it has no") for row in listed)


@pytest.mark.parametrize(
    "lines",
    [
        "  http-request redirect scheme https unless { ssl_fc } || { path_beg /.well-known/ }",
        "  http-request return status 200 if { path / }\n  http-request redirect scheme https unless { ssl_fc }",
        "  redirect scheme https if !{ ssl_fc } { hdr(host) shop.example.com }",
    ],
)
def test_a_redirect_with_exceptions_is_kept(monkeypatch: pytest.MonkeyPatch, lines: str) -> None:
    text, _ = adopt_lines(monkeypatch, TLS + lines)
    assert "redirect: " not in text
    assert text.count(lines.splitlines()[-1].strip()) == 2  # for both ports


def test_each_virtual_ip_of_a_port_is_served(monkeypatch: pytest.MonkeyPatch) -> None:
    text, _ = adopt_lines(monkeypatch, "  bind 10.0.0.100:80\n  bind 10.0.0.101:80")
    assert [f"address: 10.0.0.{number}" in text for number in (100, 101)] == [True, True]


def test_a_bind_to_the_address_of_one_node_is_omitted(monkeypatch: pytest.MonkeyPatch) -> None:
    text, listed = adopt_lines(monkeypatch, "  bind *:80\n  bind 10.0.0.11:81")
    assert "bind: 81" not in text
    assert any(row.startswith("bind 10.0.0.11:81: it is left out") for row in listed)


def test_all_lines_of_a_section_with_a_password_are_listed(monkeypatch: pytest.MonkeyPatch) -> None:
    userlist = "userlist people\n  group staff\n  user anna insecure-password geheim groups staff\n"
    text, listed = adopt_lines(monkeypatch, extra=userlist)
    assert [row.partition(":")[0] for row in listed] == ["group", "user"]
    assert "geheim" not in text + str(listed)


def test_a_copied_line_with_a_secret_is_listed(monkeypatch: pytest.MonkeyPatch) -> None:
    line = '  http-request set-header Authorization "Basic Z2VoZWlt"'
    _, listed = adopt_lines(monkeypatch, f"  bind *:80\n{line}")
    assert [row.partition(":")[0] for row in listed] == ["http-request"]
    assert "Z2VoZWlt" not in str(listed)


def test_global_settings_are_copied_or_listed(monkeypatch: pytest.MonkeyPatch) -> None:
    lines = "global\n  log 10.0.0.9:514 local0\n  chroot /srv\n  daemon\n  tune.bufsize 32768\n"
    text, listed = adopt_lines(monkeypatch, extra=lines)
    assert "log 10.0.0.9:514 local0\n" in text
    assert "tune.bufsize 32768" in text
    assert [row.partition(":")[0] for row in listed] == ["log 10.0.0.9", "chroot /srv"]


def test_backends_selected_by_a_map_keep_their_names(monkeypatch: pytest.MonkeyPatch) -> None:
    line = "use_backend %[req.hdr(host),lower,map(/etc/haproxy/hosts.map,app)]"
    text, _ = adopt_lines(monkeypatch, f"  bind *:80\n  {line}", extra="backend Shop_2\n  server a 10.0.0.22:80\n")
    assert line in text
    assert "backend Shop_2\n" in text


@pytest.mark.parametrize("bind", ["*:80", "*:80 interface eth1"])
def test_the_password_of_a_statistics_page_is_not_copied(monkeypatch: pytest.MonkeyPatch, bind: str) -> None:
    text, listed = adopt_lines(monkeypatch, f"  bind {bind}\n  stats enable\n  stats auth admin:geheim")
    assert "stats" not in text  # the page is omitted too, because it would be public without the password
    assert "geheim" not in text + str(listed)
    assert sum(row.startswith("stats") for row in listed) == 2


def test_copied_frontends_keep_their_tls_defaults(monkeypatch: pytest.MonkeyPatch) -> None:
    line = "ssl-default-bind-options ssl-min-ver TLSv1.3"
    text, _ = adopt_lines(monkeypatch, "  bind *:443 ssl crt /etc/haproxy/certs/", extra=f"global\n  {line}\n")
    assert f"global\n        {line}\n" in text
    _, listed = adopt_lines(monkeypatch, TLS, extra=f"global\n  {line}\n")
    assert f"{line}: use `tls.minimum` of the frontends" in listed


@pytest.mark.parametrize("address", ["10.0.0.31", "10.0.0.31:+1000"])
def test_servers_that_use_the_port_of_the_client_are_copied(monkeypatch: pytest.MonkeyPatch, address: str) -> None:
    line = f"server mail1 {address} check port 25"
    text, listed = adopt_lines(monkeypatch, extra=f"listen mail\n  mode tcp\n  bind *:25,*:587\n  {line}\n")
    assert line in text
    assert any(row.startswith("listen mail: it is copied as it is: ") for row in listed)


@pytest.mark.parametrize(
    ("value", "expected"), [("0", "1d"), ("0s", "1d"), ("5000000us", "5s"), ("500us", "1ms"), ("2m", "2m")]
)
def test_timeouts_keep_their_meaning(monkeypatch: pytest.MonkeyPatch, value: str, expected: str) -> None:
    """Timeouts are converted to the topology's units. In haproxy, 0 means no limit, so 0 becomes one day."""
    text, _ = adopt_lines(monkeypatch, defaults=f"  timeout client {value}\n  timeout server {value}")
    assert f"client_timeout: {expected} " in text
    assert f"server_timeout: {expected} " in text


@pytest.mark.parametrize("head", ["frontend api", "listen api"])
def test_a_stick_table_stays_with_the_rule_that_tracks_clients(monkeypatch: pytest.MonkeyPatch, head: str) -> None:
    table = "stick-table type ip size 100k expire 30s store http_req_rate(10s)"
    last = "default_backend app" if head == "frontend api" else "server api1 10.0.0.22:80"
    text, _ = adopt_lines(
        monkeypatch, extra=f"{head}\n bind *:81\n {table}\n http-request track-sc0 src\n {last}\n"
    )
    balancer = parse(text).load_balancers["edge"]
    assert table in (balancer.config or balancer.frontends["api"].config or "")


def test_default_server_lines_are_merged(monkeypatch: pytest.MonkeyPatch) -> None:
    defaults = "  default-server ssl verify none inter 9s"
    text, _ = adopt_lines(monkeypatch, defaults=defaults, app="  default-server inter 3s\n")
    backend = parse(text).load_balancers["edge"].backends["app"]
    assert (backend.servers["app1"].options, backend.check.interval) == ("ssl verify none", 3000)


@pytest.mark.parametrize("bind", ["*:81", "127.0.0.1:81"])
def test_conditions_use_the_new_name_of_a_backend(monkeypatch: pytest.MonkeyPatch, bind: str) -> None:
    lines = " monitor-uri /up\n monitor fail if { nbsrv(api_servers) lt 1 }\n default_backend api_servers\n"
    more = f"frontend api\n bind {bind}\n{lines}backend api_servers\n server api1 10.0.0.22:80\n"
    assert "{ nbsrv(api-servers) lt 1 }" in adopt_lines(monkeypatch, extra=more)[0]


@pytest.mark.parametrize(
    "line",
    [
        r"tcp-check send AUTH\ geheim\r\n",
        r'tcp-check send "PING\r\nAUTH geheim\r\n"',
        'http-check send meth GET uri / hdr Authorization "Basic geheim"',
        r"option httpchk GET / HTTP/1.1\r\nX-Token:\ geheim",
        'default-server agent-send "login geheim"',
    ],
)
def test_a_health_check_with_a_secret_is_listed(monkeypatch: pytest.MonkeyPatch, line: str) -> None:
    _, listed = adopt_lines(monkeypatch, app=f"  {line}\n")
    assert ["remove any secret" in row for row in listed] == [True]
    assert "geheim" not in str(listed)


@pytest.mark.parametrize("lines", ['maxconn "${LIMIT}"', ".if defined(BIG)\nmaxconn 9000\n.endif"])
def test_a_variable_limit_is_listed(monkeypatch: pytest.MonkeyPatch, lines: str) -> None:
    text, listed = adopt_lines(monkeypatch, extra=f"global\n{lines}\n")
    assert "max_connections" not in text
    assert ["set `max_connections`" in row for row in listed] == [True]


@pytest.mark.parametrize(
    ("lines", "setting", "reason"),
    [
        (".if defined(A)\nserver a 10.0.0.22:80\n.else\nserver b 10.0.0.23:80\n.endif", "", "condition"),
        ('retries "$TRIES"', "", "variable"),
        ("server-template web 2 app.example.net:80", "", "server-template"),
        ("server Web_1 10.0.0.22:80\nuse-server Web_1 if TRUE", "", "names of its servers"),
        ("server a 10.0.0.22:443 ssl ca-file ca.pem", "ca-base /etc/ssl/certs", "ca-base"),
        ("server a 10.0.0.22:443 ssl", "ssl-default-server-options no-tlsv12", "ssl-default-server-options"),
        ("http-request lua.check", "lua-load /etc/haproxy/check.lua", "lua-load"),
    ],
)
def test_a_backend_whose_meaning_would_change_is_copied(
    monkeypatch: pytest.MonkeyPatch, lines: str, setting: str, reason: str
) -> None:
    text, listed = adopt_lines(monkeypatch, app=f"{lines}\n", extra=f"global\n{setting}\n")
    config = parse(text).load_balancers["edge"].config or ""
    assert f"backend app\n{lines}\n" in config.replace("\n  ", "\n")
    assert any(row.startswith("backend app: it is copied as it is") and reason in row for row in listed)


@pytest.mark.parametrize(
    ("first", "last"),
    [("timeout http-request 1s", "timeout http-request 10s"), ("option httpclose", "option http-keep-alive")],
)
def test_an_overridden_line_stays_overridden(monkeypatch: pytest.MonkeyPatch, first: str, last: str) -> None:
    assert last in adopt_lines(monkeypatch, f"  bind *:80\n  {first}\n  {last}")[0]
    text, _ = adopt_lines(monkeypatch, f"  bind *:80\n  {last}", f"  {first}")
    assert not parse(text).load_balancers["edge"].frontends["web"].config
