"""The status page is complete, loads no external files, and contains nothing that Ansible would template."""

import re

import pytest

from cluster_cli.base.run_results import TONES
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.hosts import render
from cluster_cli.render.load import parse
from cluster_cli.render.page import page_urls, placeholders_to_actions
from cluster_cli.services.backup.status import kinds_by_backup
from cluster_cli.services.monitoring.alerts import alerting_rules
from cluster_cli.services.monitoring.health import all_problem_rules
from cluster_cli.topology.database_copies import backup_nodes_of
from tests.connections import ACCESS
from tests.e2e.support import alert_cases, health_cases

TOPOLOGY = alert_cases.topology()
INVENTORY = render(TOPOLOGY, ACCESS)
PAGE = str(INVENTORY.host("mon1").vars["prometheus_page"])
SMALL = "name: s\nprovider: podman\nnetwork: {subnet: 192.0.2.0/24}\nnodes: {a: {}}\n"


def test_each_monitoring_node_has_a_page() -> None:
    assert "prometheus_page" not in INVENTORY.host("lb1").vars
    assert "by mon2" in INVENTORY.host("mon2").vars["prometheus_page"]
    assert page_urls(INVENTORY)[0] == "https://192.0.2.61:9090/consoles/index.html"


@pytest.mark.parametrize("mark", ["{{", "{%", "{#"])
def test_ansible_finds_nothing_to_template(mark: str) -> None:
    assert mark not in PAGE


def test_every_template_block_is_closed() -> None:
    openings = re.findall(r"\[\[ (?:range|define|if|with) ", PAGE)
    assert len(openings) == len(re.findall(r"\[\[ end -?\]\]", PAGE))


def test_the_page_loads_no_external_files() -> None:
    assert set(re.findall(r"https?://[^\"'\s]+", PAGE)) == {"http://www.w3.org/2000/svg"}
    assert not re.findall(r"<script|<link|<img|<iframe|\bsrc=|href=(?!.runbooks\.html#)|@import|url\(", PAGE)
    assert "default-src 'none'" in PAGE


def test_the_page_shows_all_parts_of_the_cluster() -> None:
    assert set(re.findall(r'data-node="([^"]+)"', PAGE)) == set(TOPOLOGY.nodes)
    assert set(re.findall(r'data-line="([^"]+)"', PAGE)) >= {
        "load_balancers/edge/virtual_ips/192.0.2.100",
        *(f"load_balancers/{name}" for name in ("edge/shop", "edge/main-write", "edge/main-read", "inner/api")),
        *(f"databases/{name}/writes" for name in TOPOLOGY.databases),
    }
    rules = {rule["alert"] for rule in alerting_rules(cluster_of(TOPOLOGY))}
    assert set(re.findall(r'data-alert="([^"]+)"', PAGE)) == rules
    for problem in all_problem_rules(cluster_of(TOPOLOGY)):
        assert f'{{problem="{problem.name}"}}' in PAGE or problem.name == "alert"


def test_the_page_shows_all_backups_with_their_kinds() -> None:
    rows = dict(re.findall(r'data-line="backup/([^"]+)">(.*?)</dd>', PAGE))
    assert set(rows) == {
        f"{name} on {node}" for name in kinds_by_backup(TOPOLOGY) for node in backup_nodes_of(TOPOLOGY, name)
    }
    for key, row in rows.items():
        for kind in ("copies", "binlogs", "proof", "files", "own"):
            assert (f'kind="{kind}"' in row) == (kind in kinds_by_backup(TOPOLOGY)[key.split()[0]])


def test_every_result_of_a_run_has_a_colour() -> None:
    (tones,) = re.findall(r'<span class="pill (\S* if eq .Labels.result [^<]*?)">', PAGE)
    for result, tone in TONES.items():
        assert f'eq .Labels.result "{result}" ]]{tone}[[ else' in tones


def test_the_page_of_a_small_cluster_has_no_empty_parts() -> None:
    topology = parse(SMALL + "monitoring: {nodes: [a]}\n")
    page = render(topology, ACCESS).host("a").vars["prometheus_page"]
    assert set(re.findall('data-line="([^/]+)', page)) == {"monitoring"}
    assert "haproxy_" not in page


def test_each_problem_has_a_next_step() -> None:
    assert "next: <code>cluster logs -n [[ .Labels.instance ]] -s [[ .Labels.unit ]]</code>" in PAGE


def test_labels_in_a_summary_become_template_actions() -> None:
    assert placeholders_to_actions("<b> of <instance> has <value> & more") == (
        "[[ .Labels.b ]] of [[ .Labels.instance ]] has [[ humanize .Value ]] &amp; more"
    )


def test_every_kind_of_problem_has_a_test_case() -> None:
    """Each kind of problem that the status page can show has an end-to-end test case.

    The case is in `health_cases`. If an alert has the same expression, the case in `alert_cases` serves for both.
    """
    cases = {name for name, _, _ in health_cases.CASES} | {case.alert for case in alert_cases.CASES}
    assert {problem.name for problem in all_problem_rules(cluster_of(TOPOLOGY))} - cases == {"alert"}
