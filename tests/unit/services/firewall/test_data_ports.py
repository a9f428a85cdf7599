"""Who reaches the ports of data, and who is named before a port closes."""

from contextlib import nullcontext
from ipaddress import ip_address, ip_network
from types import SimpleNamespace

import pytest

from cluster_cli.operations.existing import clients, inspection, logins
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.load import parse
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.firewall.variables import rules
from cluster_node.sent.existing import clients as probe

SHOP = """
name: shop
network: {subnet: 10.0.0.0/24}
nodes: {lb1: {address: 10.0.0.1}, db1: {address: 10.0.0.2}, db2: {address: 10.0.0.12}, db3: {address: 10.0.0.13},
  app1: {address: 10.0.0.3}, other: {address: 10.0.0.4}}
load_balancers: {edge: {nodes: [lb1]}}
databases: {main: {nodes: [db1, db2, db3], through: edge, schemas: [shop], accounts: {shop: {schemas: [shop]}}}}
"""
APPLICATION = "applications: {shop: {nodes: [app1], databases: {main: shop}}}\n"
MACHINES = {"app1": "10.0.0.3", "other": "10.0.0.4", "operator": "192.0.2.1", "office": "198.51.100.7"}


def firewall(more=""):
    return f"firewall: {{operators: [192.0.2.0/28], {more}}}\n"


@pytest.mark.parametrize(
    ("text", "admitted"),
    [
        (firewall(), "app1 other operator"),
        (firewall() + APPLICATION, "app1 operator"),
        (firewall("clients: [0.0.0.0/0]") + APPLICATION, "app1 operator"),
        (firewall("clients: [198.51.100.0/24]") + APPLICATION, "app1 operator office"),
        (firewall("clients: [198.51.100.0/24], data: [10.0.0.4/32]"), "other operator"),
        (firewall("data: [0.0.0.0/0]"), "app1 other operator office"),
    ],
)
def test_who_reaches_a_database(text, admitted):
    [rule] = (row for row in rules(cluster_of(parse(SHOP + text)), "lb1") if row["port"] == 3306)
    networks = [ip_network(it) for it in rule["sources"]]
    found = [name for name, address in MACHINES.items() if any(ip_address(address) in it for it in networks)]
    assert found == admitted.split()


def report(*addresses):
    nodes = [f"10.0.0.{number}" for number in range(1, 6)]  # the fifth is being removed
    return {"lb1": {"connections": [["10.0.0.1", 3306, it] for it in addresses], "nodes": nodes}}


def test_the_line_that_is_advised_keeps_the_clients_that_are_named():
    connected = report(*MACHINES.values(), "10.0.0.5")
    [loss] = clients.losses(parse(SHOP + firewall() + APPLICATION), connected)
    assert "other (" in loss.text
    assert "198.51.100.7 (" in loss.text
    assert not any(it in loss.text for it in ("app1", "192.0.2.1", "10.0.0.5"))
    line = loss.advice.partition("`firewall: {")[2].partition("}`")[0]
    assert not list(clients.losses(parse(SHOP + firewall(line) + APPLICATION), connected))


def test_the_report_on_logins_hides_no_loss(tmp_path, monkeypatch):
    (file := tmp_path / "topology.yml").write_text(SHOP + firewall() + APPLICATION)
    reports = {clients.PROBE: report("198.51.100.7"), "logins": {"lb1": []}, "services": {"lb1": {"accepted": []}}}
    monkeypatch.setattr(inspection, "run_probes", lambda _, __, names: {it: reports.get(it, {}) for it in names})
    monkeypatch.setattr(inspection.services, "replaced", lambda *_: ())
    run = SimpleNamespace(
        workspace=Workspace.open(file), stage=lambda *_: nullcontext(), emit=print, identities={}
    )
    found = inspection.inspect_nodes(run, ["lb1"], {logins.STAGE, clients.STAGE})
    assert [loss.name for loss in found.losses] == ["firewall.data"]


@pytest.mark.parametrize(("client", "admitted"), [("10.0.0.9", True), ("10.0.1.9", False), ("::2", False)])
def test_a_client_that_an_earlier_run_shut_out_is_not_named_again(client, admitted):
    found = probe.ACCEPTS.findall('  ip saddr { 10.0.0.0/24, 192.0.2.1 } tcp dport 3306 counter name "a" accept')
    assert probe.is_admitted(found, 3306, ip_address(client)) == admitted
