"""Tests for the certificates of nodes, their warnings, and requests to an ACME service."""

from datetime import UTC, datetime, timedelta
from typing import Any

import pytest
from josepy.b64 import b64encode
from josepy.jwk import JWKRSA

from cluster_cli.base.keys import rsa_private_key
from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.acme import account_secret
from cluster_cli.contract.status import QueryResults
from cluster_cli.operations.acme_certificates import RequestedCertificate, is_due, requested_certificates
from cluster_cli.operations.renewal import mark_for_renewal
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.hosts import render
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.load import parse
from cluster_cli.security.certificates.acme_account import load_account_key, thumbprint
from cluster_cli.security.certificates.authority import Scope, Terms, new_issuing_ca, new_root_ca, sign
from cluster_cli.security.certificates.external import acme_secret_name
from cluster_cli.services import SERVICES
from cluster_cli.services.certificates.renewal import timer
from cluster_cli.services.certificates.ssh_status import SSH_STATUS
from cluster_cli.services.certificates.status import certificate_row, certificate_rows, parse_output
from cluster_cli.services.certificates.variables import ca_scope
from cluster_cli.services.load_balancer.variables import balancer_vars
from cluster_cli.topology.model import Topology
from tests.connections import ACCESS
from tests.unit.security.certificates.test_authority import request

NOW = datetime(2026, 3, 1, tzinfo=UTC)
DAY = timedelta(days=1)
TEXT = """
name: shop
network: {subnet: 10.0.0.0/24}
nodes:
  lb1: {address: 10.0.0.11}
  web1: {address: 10.0.0.21}
certificates: {acme: {directory: "https://acme.example.com/dir"}}
load_balancers:
  edge:
    nodes: [lb1]
    frontends:
      plain: {bind: 80, redirect: secure}
      other: {bind: 81, redirect: far}
      secure: {bind: 443, backend: shop, tls: {names: [Www.example.com], acme: true}}
      far: {bind: 8443, backend: shop, tls: {}}
    backends: {shop: {nodes: [web1], port: 80}}
web: {shop: {nodes: [web1]}}
"""


def chain(names: set[str], days: float = 90) -> str:
    authority = new_issuing_ca(new_root_ca("shop", NOW), "shop", Scope(frozenset(names), frozenset()), NOW)
    return sign(authority, request(), Terms(frozenset(names), frozenset(), "server", days * DAY), NOW)


def test_a_node_without_tls_has_no_certificate() -> None:
    assert (
        cluster_of(parse(TEXT.replace("nodes:\n", "nodes:\n  n1: {address: 10.0.0.9}\n", 1))).certificates("n1")
        == ()
    )
    assert [cert.name for cert in cluster_of(parse(TEXT)).certificates("lb1")] == [
        "balancer",
        "edge-secure",
        "edge-far",
    ]


def test_every_node_has_a_certificate_for_audit() -> None:
    topology = parse(TEXT + "audit: {collectors: [web1]}\n")
    for node in topology.nodes:
        assert ("audit", "both") in [(it.name, it.usage) for it in cluster_of(topology).certificates(node)]


def test_the_scope_covers_all_declared_certificates() -> None:
    result = ca_scope(parse(TEXT), SERVICES)
    assert result == {"names": ["lb1", "shop.internal", "web1", "www.example.com"], "networks": ["10.0.0.0/24"]}


def test_nodes_without_certificates_do_not_change_the_scope() -> None:
    grown = TEXT.replace("nodes:\n", "nodes:\n  web2: {address: 10.0.0.22}\n", 1)
    assert ca_scope(parse(grown), SERVICES) == ca_scope(parse(TEXT), SERVICES)


def test_frontends_have_their_redirects_and_acme_challenges() -> None:
    rows = {front["name"]: front for front in balancer_vars(parse(TEXT), "lb1")["haproxy"]["haproxy_frontends"]}
    assert (rows["plain"]["redirect_port"], rows["plain"]["acme"]) == (443, True)
    assert "acme" not in rows["other"]
    assert rows["secure"]["tls"]["hsts"] is True
    assert rows["far"]["tls"]["hsts"] is False  # a browser would use port 443


@pytest.mark.parametrize(
    ("days", "warning"),
    [
        (0, ""),
        (75, ""),
        (77, "it expires in 13 days; next: cluster certs renew edge-secure --node lb1"),
        (91, "it has expired; next: cluster certs renew edge-secure --node lb1"),
    ],
)
def test_a_certificate_that_expires_soon_has_a_warning(days: int, warning: str) -> None:
    assert certificate_row("lb1", "edge-secure", chain({"lb1"}), NOW + days * DAY)["warning"] == warning


def test_a_short_lived_certificate_has_a_warning_in_the_last_sixth_of_its_life() -> None:
    short = chain({"lb1"}, days=6)
    assert certificate_row("lb1", "x", short, NOW + 4 * DAY)["warning"] == ""
    assert "it expires in 0.9 days" in certificate_row("lb1", "x", short, NOW + 5.1 * DAY)["warning"]


def test_a_missing_certificate_has_a_warning() -> None:
    status = certificate_row("lb1", "x", "", NOW)
    assert (status["expires"], status["warning"]) == (None, "it is missing; next: cluster up --node lb1")


def test_a_certificate_with_minutes_left_has_not_expired() -> None:
    row = certificate_row("lb1", "x", chain({"lb1"}), NOW + 90 * DAY - timedelta(minutes=30))
    assert row["warning"].startswith("it expires in 0 days")
    assert certificate_row("lb1", "x", chain({"lb1"}, days=1 / 24), NOW)["warning"] == ""


def test_the_reply_of_a_node_is_parsed() -> None:
    text = chain({"lb1"})
    assert parse_output(f"== edge-secure\n{text}== audit\n") == {"edge-secure": text, "audit": ""}


def test_only_selected_certificates_are_marked_for_renewal() -> None:
    before = render(parse(TEXT), ACCESS)
    after: Inventory = mark_for_renewal(before, (), ("edge-far",))
    rows = {row["name"]: row["renew"] for row in after.host("lb1").vars["certificates_wanted"]}
    assert rows == {"edge-secure": False, "edge-far": True, "balancer": False}
    assert not any(row["renew"] for row in after.host("web1").vars["certificates_wanted"])
    assert mark_for_renewal(before, ("web1",), ()).host("lb1") == before.host("lb1")


def test_acme_certificates_have_the_public_names() -> None:
    assert requested_certificates(parse(TEXT)) == (
        RequestedCertificate("edge-secure", ("www.example.com",), "edge"),
    )
    assert acme_secret_name("edge-secure") == "acme_edge_secure"


def test_a_run_orders_a_certificate_that_the_nodes_should_have_renewed() -> None:
    current = chain({"www.example.com"})
    assert is_due("", ("www.example.com",), NOW)
    assert not is_due(current, ("www.example.com",), NOW + 67 * DAY)
    assert is_due(current, ("www.example.com",), NOW + 68 * DAY)
    assert is_due(current, ("www.example.com", "shop.example.com"), NOW)


def test_the_thumbprint_matches_that_of_the_library() -> None:
    key = rsa_private_key()
    assert thumbprint(key) == b64encode(JWKRSA(key=load_account_key(key)).thumbprint()).decode()


def test_load_balancers_share_an_account_only_if_they_share_a_name() -> None:
    def accounts(**balancers: tuple[list[str], str]) -> dict[str, str]:
        entries = {
            name: {"nodes": nodes, "frontends": {"tls": {"bind": 443, "tls": {"names": [host], "acme": True}}}}
            for name, (nodes, host) in balancers.items()
        }
        topology = Topology.model_validate({"name": "shop", "nodes": {"a": {}}, "load_balancers": entries})
        return {name: account_secret(topology, name) for name in balancers}

    found = accounts(
        east=(["a"], "www.example.com"), west=(["b"], "www.example.com"), api=(["c", "d"], "api.example.com")
    )
    assert found["east"] == found["west"] != found["api"]
    assert accounts(api=(["d", "c"], "new.example.com"))["api"] == found["api"]
    assert accounts(api=(["c"], "api.example.com"))["api"] != found["api"], "the removed node has a valid key"


@pytest.mark.parametrize(("days", "warns"), [(61, False), (59, True)])
def test_the_end_of_the_successors_is_announced(days: int, warns: bool) -> None:
    topology, until = parse(TEXT), NOW + days * DAY
    answer = parse_output(f"== edge-far\n{chain({'lb1'})}== edge-far/until\n{until.timestamp():.0f}\n")
    row = certificate_rows(topology, render(topology, ACCESS).host("lb1"), answer, NOW)["edge-far"]
    assert row["renewed_until"] == until.isoformat()
    assert row["warning"] == (
        f"the node can renew it only until {until:%Y-%m-%d}; next: cluster up" if warns else ""
    )


def test_the_end_of_ssh_certificates_is_announced() -> None:
    line = "        Valid: from 2021-04-01T10:00:00 to {}T10:05:00\n".format
    texts = {"lb1": line("2026-04-01"), "lb2": line("2026-06-01"), "lb3": ""}
    outcomes = {node: {SSH_STATUS.part: Outcome(0, text, "")} for node, text in texts.items()}
    part = SSH_STATUS.describe(QueryResults(parse(TEXT), (), outcomes, NOW))
    document: Any = {"at": NOW.isoformat(), SSH_STATUS.part: part}
    assert list(SSH_STATUS.problems(parse(TEXT), document)) == [
        ("lb1: its SSH certificates are valid only until 2026-04-01", "cluster up")
    ]


@pytest.mark.parametrize(
    ("life", "calendars"),
    [
        ("90d", ["02:00:30", "04:00:30"]),
        ("7d", ["*:00:00", "*:30:00"]),
        ("1h", ["*:*:00", "*:*:30"]),
        ("2m", ["*:*:00/20", "*:*:10/20"]),
    ],
)
def test_redundant_nodes_renew_at_different_times(life: str, calendars: list[str]) -> None:
    nodes = ["a", "b"]
    text = {"name": "shop", "nodes": {name: {} for name in nodes}, "web": {"shop": {"nodes": nodes}}}
    cluster = cluster_of(Topology.model_validate(text | {"certificates": {"life": life}}))
    assert [timer(cluster, node)["calendar"] for node in nodes] == [f"*-*-* {it}" for it in calendars]
