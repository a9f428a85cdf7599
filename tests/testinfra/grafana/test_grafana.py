"""Tests of Grafana: logins, data sources and dashboards."""

import json

import sandbox
import units

from cluster_cli.nodes.collect import Program

# Requests each path twice, first anonymously and then as admin, and prints each status and text.
CLIENT = """
import base64, json, ssl, sys, urllib.error, urllib.request
context = ssl.create_default_context(cafile="/etc/cluster/certificates/ca.pem")
handlers = urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context)
opener = urllib.request.build_opener(*handlers)
with open("/etc/grafana/admin_password", "rb") as file:
    admin = "Basic " + base64.b64encode(b"admin:" + file.read().strip()).decode()
def get(path, headers):
    asked = urllib.request.Request(f"https://{sys.argv[1]}:{sys.argv[2]}{path}", headers=headers)
    try:
        answer = opener.open(asked, timeout=10)
        return answer.status, answer.read().decode()
    except urllib.error.HTTPError as error:
        return error.code, ""
for path in sys.argv[3:]:
    print(json.dumps([path, get(path, {}), get(path, {"Authorization": admin})]))
"""
UP_QUERY = "/api/datasources/proxy/uid/prometheus-{}/api/v1/query?query=up"
DASHBOARD = "/api/dashboards/uid/cluster-{}"


def client_program(node) -> Program:
    paths = ["/api/health", "/api/user", "/metrics"]
    paths += [UP_QUERY.format(source["name"]) for source in node.vars["grafana_sources"]]
    paths += [DASHBOARD.format(name) for name in node.vars["grafana_dashboards"]]
    args = [node.vars["grafana_address"], str(node.vars["grafana_port"]), *paths]
    return Program(CLIENT, tuple(args))


COLLECT = {
    "service": units.state("grafana-server"),
    "asked": client_program,
    "files": "stat -c '%n %U %G %a' /etc/grafana/admin_password /etc/grafana/secret_key /etc/grafana/grafana.ini",
    "sandbox": sandbox.question("grafana-server"),
}


def responses(observed):
    """Return two responses for each path: the anonymous one and the admin's. Each has a status and a text."""
    assert observed["asked"].rc == 0, observed["asked"].stderr
    rows = (json.loads(line) for line in observed["asked"].stdout.splitlines())
    return {path: (anonymous, admin) for path, anonymous, admin in rows}


def test_service_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_server_is_healthy(observed):
    anonymous, _ = responses(observed)["/api/health"]
    assert json.loads(anonymous[1])["database"] == "ok"


def test_administrator_can_log_in(observed):
    _, (status, text) = responses(observed)["/api/user"]
    assert status == 200
    assert json.loads(text)["login"] == "admin"


def test_dashboards_need_a_login(observed):
    results = {path: anonymous for path, (anonymous, _) in responses(observed).items()}
    assert "grafana_" not in results.pop("/metrics")[1]
    assert {path for path, (status, _) in results.items() if status != 401} == {"/api/health"}


def test_every_prometheus_is_reachable(node, observed):
    for source in node.vars["grafana_sources"]:
        _, (status, text) = responses(observed)[UP_QUERY.format(source["name"])]
        assert status == 200, source
        assert json.loads(text)["data"]["result"], source


def test_all_dashboards_are_installed(node, observed):
    for name in node.vars["grafana_dashboards"]:
        _, (status, text) = responses(observed)[DASHBOARD.format(name)]
        assert status == 200, name
        assert json.loads(text)["dashboard"]["panels"], name


def test_secrets_are_readable_by_the_service_only(observed):
    assert {line.split(" ", 1)[1] for line in observed["files"].stdout.splitlines()} == {"root grafana 640"}


def test_service_is_sandboxed(observed):
    sandbox.check_exposure(observed["sandbox"], 2.9)
