"""Tests of Alertmanager: access, configuration, and the connection to the other Alertmanagers."""

import json

import metrics_client
import sandbox
import units

COLLECT = {
    "sandbox": sandbox.question("prometheus-alertmanager"),
    "service": units.state("prometheus-alertmanager"),
    "status": metrics_client.question("alertmanager", "/api/v2/status"),
    "config": "amtool check-config /etc/prometheus/alertmanager.yml",
    "amtool": "amtool silence query",
    "file": "stat -c '%U %G %a' /etc/prometheus/alertmanager.yml",
    "sockets": "ss -Hlnt",
}


def test_service_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_clients_without_a_certificate_are_refused(observed):
    assert metrics_client.anonymous_result(observed["status"]) == "refused"


def test_configuration_is_valid_and_in_use(node, observed):
    assert observed["config"].rc == 0, observed["config"].stderr
    loaded = json.loads("".join(metrics_client.lines(observed["status"])))["config"]["original"]
    for receiver in node.vars["alertmanager_receivers"]:
        assert receiver["name"] in loaded


def test_all_alertmanagers_are_connected(node, observed):
    status = json.loads("".join(metrics_client.lines(observed["status"])))["cluster"]
    peers = node.vars["alertmanager_peers"]
    assert len(status.get("peers", [])) == (len(peers) + 1 if peers else 0), status
    assert status["status"] in (("ready", "settling") if peers else ("disabled",))


def test_alerts_can_be_silenced_on_the_node(observed):
    assert observed["amtool"].rc == 0, observed["amtool"].stderr


def test_secrets_are_readable_by_the_service_only(observed):
    assert observed["file"].stdout.split() == ["root", "prometheus", "640"]


def test_a_single_alertmanager_opens_no_cluster_port(node, observed):
    listening = f":{node.vars['alertmanager_gossip_port']} " in observed["sockets"].stdout
    assert listening == bool(node.vars["alertmanager_peers"])


def test_service_is_sandboxed(observed):
    sandbox.check_exposure(observed["sandbox"], 2.9)
