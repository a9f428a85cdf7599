"""The user's metrics and rules cause alerts, which reach Slack, mailboxes and PagerDuty.

The tests run in order.
"""

import base64
import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from cluster_cli.security.secrets.store import Secrets

from .conftest import Stack, lab_folder, running_lab
from .support import mock_destinations
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills
from .support.status_page import Browser

pytestmark = only_in_drills

NAME = "e2e-own-alerts"
BASE = f"""
name: {NAME}
provider: podman
network: {{subnet: 10.89.244.0/24}}
nodes: {{mon1: {{}}, app1: {{}}}}
hardening: {{enabled: false}}
firewall: {{open: [{{port: 8080, nodes: [mon1]}}, {{port: 2525, nodes: [mon1]}}]}}
monitoring:
  nodes: [mon1]
  interval: 2s
  patience: 4s
"""
OWN = """\
  rules: [shop-rules.yml]
  targets:
    shop: {nodes: [app1], port: 8000, labels: {team: sales}}
  receivers:
    chat: {slack: {url_secret: slack_url}}
    people:
      email: {to: [a@example.com, b@example.com], sender: c@example.com, server: 127.0.0.1, port: 2525, tls: false}
      severities: [warning]
    oncall:
      severities: [critical]
      config:
        pagerduty_configs:
          - routing_key: {secret: pager_key}
            url: http://127.0.0.1:8080/pager
            description: "{{ .CommonLabels.team }} has a problem"
"""
PRIVATE = """\
    private:
      nodes: [app1]
      port: 8443
      path: /private?format=text
      tls: {authority: app.pem, name: shop.example.com}
      token: metrics_token
"""
RULES = """\
groups:
  - name: shop
    rules:
      - alert: QueueIsLong
        expr: shop_queue_length{job="shop"} > 100
        annotations: {summary: "{{ $labels.instance }} has {{ $value }} jobs <waiting>"}
      - alert: QueueIsFull
        expr: shop_queue_length{job="shop"} > 1000
        labels: {severity: critical}
"""
SECRETS = {
    "slack_url": "http://127.0.0.1:8080/slack/T0KEN",
    "pager_key": 'a-"quoted"-key',
    "metrics_token": mock_destinations.TOKEN,
}
FOLDER = "/root/mock"
START = f"""cd {FOLDER} && echo 1 > queue && touch received &&
openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -subj /CN=shop \
  -addext subjectAltName=DNS:shop.example.com &&
systemd-run --unit mock python3 {FOLDER}/mock.py {FOLDER} $(hostname)"""
TIMEOUT = 120


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """Return a lab whose first `up` passed although the application did not run yet."""
    folder = lab_folder(tmp_path_factory.mktemp("own-alerts"))
    for name, value in SECRETS.items():
        Secrets.open(folder / "secrets.yml", NAME).ensure(name, value.strip)
    (folder / "shop-rules.yml").write_text(RULES)
    with running_lab(folder, BASE + OWN) as stack:
        program = base64.b64encode(Path(mock_destinations.__file__).read_bytes()).decode()
        for node in ("mon1", "app1"):
            stack.on(node, f"mkdir {FOLDER} && echo {program} | base64 -d > {FOLDER}/mock.py && {START}")
        yield stack


def wait_for_message(lab: Stack, to: str, *words: str) -> None:
    def has_arrived() -> bool:
        return any(all(word in text for word in words) for text in messages(lab, to))

    wait_for(f"a message with {words} to {to}", has_arrived, TIMEOUT, every=1)


def messages(lab: Stack, to: str) -> list[str]:
    rows = map(json.loads, lab.on("mon1", f"cat {FOLDER}/received").splitlines())
    return [row["text"] for row in rows if row["to"] == to]


def apply(lab: Stack, verb: str = "up", *options: str) -> int:
    done = cluster(verb, lab.folder, "--only", "monitoring", *options, timeout=600)
    print(done.out[-1500:], done.err[-1500:])
    return done.code


def test_alerts_reach_the_receivers_of_their_severity(lab: Stack, tmp_path: Path) -> None:
    lab.on("app1", f"echo 2000 > {FOLDER}/queue")
    wait_for_message(lab, "/slack/T0KEN", "firing: app1 has 2000 jobs")
    wait_for_message(lab, "/pager", json.dumps(SECRETS["pager_key"]), "sales has a problem", "trigger")
    for address in ("a@example.com", "b@example.com"):
        wait_for_message(lab, address, "QueueIsLong")
        assert "QueueIsFull" not in "".join(messages(lab, address))
    assert "QueueIsLong" not in "".join(messages(lab, "/pager"))
    assert "app1 has 2000 jobs <waiting>" in cluster("alerts", "-C", lab.folder).out
    assert {"QueueIsLong", "QueueIsFull"} <= Browser(lab, tmp_path).content().alerts
    lab.on("app1", f"echo 1 > {FOLDER}/queue")
    wait_for_message(lab, "/slack/T0KEN", "resolved: app1 has")
    wait_for_message(lab, "/pager", "resolve")


def test_an_invalid_rule_replaces_nothing(lab: Stack) -> None:
    (lab.folder / "shop-rules.yml").write_text(RULES.replace("> 100\n", ">\n"))
    assert apply(lab, "up", "--no-verify") == 1
    assert lab.on("mon1", "cat /etc/prometheus/own-rules/*") == RULES


def test_a_changed_file_is_applied(lab: Stack) -> None:
    (lab.folder / "shop-rules.yml").write_text(RULES)
    (lab.folder / "app.pem").write_text(lab.on("app1", f"cat {FOLDER}/cert.pem"))
    (lab.folder / "topology.yml").write_text(BASE + OWN.replace("  targets:\n", f"  targets:\n{PRIVATE}"))
    assert cluster("up", lab.folder, timeout=600).code == 0
    assert apply(lab, "plan") == 0
    rule = """      - {alert: PrivateWorks, expr: 'shop_queue_length{job="private"}'}\n"""
    (lab.folder / "shop-rules.yml").write_text(RULES + rule)
    assert apply(lab, "plan") == 3
    assert apply(lab) == 0
    wait_for_message(lab, "/slack/T0KEN", "PrivateWorks")


def test_removed_files_and_tokens_leave_the_node(lab: Stack) -> None:
    (lab.folder / "topology.yml").write_text(BASE)
    assert apply(lab) == 0
    assert lab.on("mon1", "find /etc/prometheus -path '*/own-*' -type f") == ""
