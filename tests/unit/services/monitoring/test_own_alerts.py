"""Tests for the user's scrape targets, files with rules, and receivers."""

from pathlib import Path
from typing import Any

import pytest

from cluster_cli.operations.backups.bundle import files_inside
from cluster_cli.render.load import TopologyError, parse
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.node_state.given_files import LocalFiles
from cluster_cli.runs.node_state.inputs import role_digests
from cluster_cli.security.secrets.operator_secrets import secret_problems
from cluster_cli.topology.receiver_config import with_secrets

TEXT = """
name: shop
network: {subnet: 10.0.0.0/24}
nodes: {mon1: {address: 10.0.0.11}, app1: {address: 10.0.0.12}, lb1: {address: 10.0.0.13}}
load_balancers:
  edge:
    nodes: [lb1]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [app1], port: 8000, error_page: sorry.html}}
monitoring:
  nodes: [mon1]
  targets:
    shop: {nodes: [app1], port: 8000, path: "/stats?format=text", labels: {team: sales}}
    front: {nodes: [lb1], port: 80}
  rules: [rules.yml, team/rules.yml]
  receivers:
    chat: {slack: {url_secret: slack_url}}
    people: {email: {to: [a@example.com, b@example.com], sender: c@example.com, server: mail.example.com}}
    oncall: {config: {pagerduty_configs: [{routing_key: {secret: pager_key}, details: {team: sales}}]}}
"""
RULES = "groups: [{name: shop, rules: [{alert: A, expr: up, annotations: {summary: '{{ $labels.job }}'}}]}]\n"


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    (tmp_path / "team").mkdir()
    for name, text in {
        "topology.yml": TEXT,
        "rules.yml": RULES,
        "team/rules.yml": RULES,
        "sorry.html": "",
    }.items():
        (tmp_path / name).write_text(text)
    return tmp_path


def variables(folder: Path, node: str) -> Any:
    return Workspace.open(folder).host(node).vars


def test_a_target_is_scraped(folder: Path) -> None:
    (job,) = (job for job in variables(folder, "mon1")["prometheus_jobs"] if job["name"] == "shop")
    assert (job["scheme"], job["path"], job["query"]) == ("http", "/stats", {"format": ["text"]})
    assert job["targets"] == [{"address": "10.0.0.12:8000", "labels": {"instance": "app1", "team": "sales"}}]


def test_a_scraped_backend_is_open_to_monitoring_and_to_its_load_balancer(folder: Path) -> None:
    (rule,) = (rule for rule in variables(folder, "app1")["firewall_rules"] if rule["port"] == 8000)
    assert [source.removesuffix("/32") for source in rule["sources"]] == ["10.0.0.11", "10.0.0.13"]


def test_files_with_the_same_name_stay_apart(folder: Path) -> None:
    assert len({file["name"] for file in variables(folder, "mon1")["prometheus_rule_files"]}) == 2


def test_a_changed_file_makes_the_role_due(folder: Path) -> None:
    def digests() -> dict[str, str]:
        return role_digests(Workspace.open(folder).host("mon1"), b"", LocalFiles([folder]))

    before = digests()
    (folder / "team/rules.yml").write_text(f"{RULES}# changed\n")
    assert [role for role, digest in digests().items() if digest != before[role]] == ["prometheus"]


def test_the_files_are_backed_up(folder: Path) -> None:
    files = set(files_inside(parse(TEXT), folder / "topology.yml"))
    assert files == {folder / "rules.yml", folder / "team/rules.yml", folder / "sorry.html"}


@pytest.mark.parametrize(
    "text", ["", "# none yet\n", f"---\n{RULES}---\n", f"\ufeff{RULES}".replace("\n", "\r\n")]
)
def test_files_are_accepted_as_editors_save_them(folder: Path, text: str) -> None:
    (folder / "rules.yml").write_bytes(text.encode())
    Workspace.open(folder)


@pytest.mark.parametrize(
    ("content", "words"),
    [
        (b"groups: [\n", "line 2"),
        (b"- alert: A\n", "`groups` must be"),
        (b"kind: PrometheusRule\nspec: {groups: []}\n", "`groups` must be"),
        (f"{RULES}---\n{RULES}".encode(), "only the first YAML document"),
        (RULES.encode("utf-16"), "not UTF-8"),
    ],
)
def test_other_files_are_refused(folder: Path, content: bytes, words: str) -> None:
    (folder / "rules.yml").write_bytes(content)
    with pytest.raises(TopologyError) as caught:
        Workspace.open(folder)
    assert words in str(caught.value)


def test_receivers_have_all_recipients_and_the_values_of_their_secrets(folder: Path) -> None:
    _, people, oncall = variables(folder, "mon1")["alertmanager_receivers"]
    assert people["email"]["to"] == "a@example.com, b@example.com"
    assert with_secrets(oncall["config"], str.upper) == {
        "pagerduty_configs": [{"send_resolved": True, "routing_key": "PAGER_KEY", "details": {"team": "sales"}}]
    }


def test_missing_secrets_of_receivers_are_named() -> None:
    messages = [problem.message for problem in secret_problems(parse(TEXT), {})]
    assert messages == ["there is no secret slack_url", "there is no secret pager_key"]


@pytest.mark.parametrize(
    "config",
    [
        "telegram_configs: [{bot_token: HUSH}]",
        "discord_configs: [{webhook_url: 'https://example.com/HUSH'}]",
        "opsgenie_configs: [{api_key: HUSH}]",
        "email_configs: [{auth_password: HUSH}]",
        "webhook_configs: [{http_config: {authorization: {credentials: HUSH}}}]",
        "webhook_configs: [{url: 'https://me:HUSH@example.com'}]",
    ],
)
def test_a_secret_in_the_topology_is_refused_and_not_repeated(config: str) -> None:
    with pytest.raises(TopologyError, match="must not be written in the topology") as caught:
        parse(f"{TEXT}    other: {{config: {{{config}}}}}\n")
    assert "HUSH" not in str(caught.value)
