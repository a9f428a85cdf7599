"""TLS of load balancers: renewals under load, an ACME service, and invalid certificates."""

import http.client
import socket
import ssl
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from cryptography.hazmat.primitives.asymmetric import ec

from cluster_cli.base.certificates import to_pem
from cluster_cli.contract.secret_names import TLS_ISSUING
from cluster_cli.security.certificates.acme_order import signing_request
from cluster_cli.security.certificates.authority import (
    Authority,
    Scope,
    Terms,
    new_issuing_ca,
    new_root_ca,
    private_key_pem,
    sign,
)
from cluster_cli.security.secrets.store import Secrets

from .conftest import Stack, running_lab
from .support.client import Load, TlsSettings
from .support.command import Done, cluster, wait_for
from .support.data_tier import DRILL
from .support.faults import kill_server
from .support.lean import without_hardening
from .support.pebble import start_pebble

LB1, LB2, WEB = "10.89.122.11", "10.89.122.12", "10.89.122.13"
NAMES = {LB1: "www1.example.com", LB2: "www2.example.com"}
TOPOLOGY = f"""
name: e2e-tls
provider: podman
network: {{subnet: 10.89.122.0/25}}
nodes: {{lb1: {{}}, lb2: {{}}, web1: {{}}, web2: {{}}}}
system: {{packages: [pebble]}} # an ACME service for tests; it runs on web1
firewall: {{open: [{{port: 14000, nodes: [web1]}}]}}
certificates:
  acme: {{directory: "https://{WEB}:14000/dir", authority: acme-root.pem}}
load_balancers:
  edge:
    nodes: [lb1]
    frontends:
      plain: {{bind: 80, redirect: secure}}
      secure: {{bind: 443, backend: shop, tls: {{names: [shop.example.com]}}}}
      public: {{bind: 8443, backend: shop, tls: {{names: [www1.example.com]}}}}
    backends: {{shop: {{nodes: [web1], port: 80}}}}
  side:
    engine: nginx
    nodes: [lb2]
    frontends:
      plain: {{bind: 80, redirect: secure}}
      secure: {{bind: 443, backend: shop, tls: {{names: [shop.example.com]}}}}
      public: {{bind: 8443, backend: shop, tls: {{names: [www2.example.com]}}}}
    backends: {{shop: {{nodes: [web1, web2], port: 80, server_timeout: 1s}}}}
web:
  shop: {{nodes: [web1, web2]}}
"""
CERT_DIR = "/etc/cluster/certificates"
RENEWALS, PAUSE = (4, 0.01) if DRILL else (1, 0.05)


@pytest.fixture(scope="module")
def tls(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """Run haproxy and nginx load balancers with TLS, and web servers."""
    folder = tmp_path_factory.mktemp("tls")
    (folder / "acme-root.pem").write_text("none yet\n")
    with running_lab(folder, without_hardening(TOPOLOGY), "--no-verify") as stack:
        yield stack


def issuing_authority(stack: Stack) -> Authority:
    """Return the issuing authority of the cluster with its key."""
    paths = stack.workspace.paths
    return Authority.read(Secrets.open(paths.secrets, paths.name).get(TLS_ISSUING), TLS_ISSUING)


def context_trusting(text: str) -> ssl.SSLContext:
    """Return a client TLS context that trusts only the certificates in `text`."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(cadata=text)
    return context


def client_context(stack: Stack) -> ssl.SSLContext:
    """Return a client TLS context that trusts only the root certificate of the cluster."""
    return context_trusting(cluster("certs", "authority", "-C", stack.folder).out)


def secure_shop(stack: Stack) -> TlsSettings:
    """Return the TLS settings for clients of the shop."""
    return TlsSettings(cluster("certs", "authority", "-C", stack.folder).out, "shop.example.com")


def fetch_serial(context: ssl.SSLContext, address: str, port: int, name: str) -> str:
    """Return the serial number of the server's certificate. Raises an error if the client does not trust it."""
    with (
        socket.create_connection((address, port), timeout=5) as plain,
        context.wrap_socket(plain, server_hostname=name) as connection,
    ):
        return str((connection.getpeercert() or {})["serialNumber"])


def up(stack: Stack) -> Done:
    """Run the two stages that apply certificates. Skip verification, because the tests have their own checks."""
    stages = ("--only", "certificates", "--only", "load_balancer")
    return cluster("up", stack.folder, *stages, "--no-verify", "-o", "json")


def install_certificate(stack: Stack, node: str, name: str, chain: str, key: str = "") -> None:
    """Replace a certificate by hand, reload the load balancer, and wait until it serves that certificate."""
    folder = f"{CERT_DIR}/{name}"
    texts = {"cert.pem": chain} | ({"key.pem": key} if key else {})
    for file, text in texts.items():
        stack.on(node, f"cat > {folder}/{file} <<'END'\n{text}END")
    stack.on(
        node, f"[ ! -e {folder}/combined.pem ] || cat {folder}/cert.pem {folder}/key.pem > {folder}/combined.pem"
    )
    stack.on(node, "systemctl reload haproxy 2>/dev/null || systemctl reload nginx")
    address = (str(stack.workspace.inventory.host(node).address), 443)
    wait_for(  # `systemctl reload` only sends a signal, so the old process can still respond
        f"{node} to serve the new certificate",
        lambda: chain.startswith(ssl.get_server_certificate(address, timeout=5)),
        30,
    )


def issue_certificate(authority: Authority, *, not_before: datetime, days: int = 90) -> tuple[str, str]:
    """Return a certificate for lb1 that `authority` has signed, and the certificate's key."""
    key = private_key_pem(ec.generate_private_key(ec.SECP256R1()))
    names = frozenset({"lb1", "lb1.e2e-tls.internal", "shop.example.com"})
    terms = Terms(names, frozenset({LB1}), "server", timedelta(days=days))
    return sign(authority, signing_request(key, sorted(names)).decode(), terms, not_before), key


def test_renewals_under_load_fail_no_request(tls: Stack) -> None:
    """No request fails while one command renews the certificates of both haproxy and nginx."""
    context = client_context(tls)
    before = {address: fetch_serial(context, address, 443, "shop.example.com") for address in (LB1, LB2)}
    shop = secure_shop(tls)
    with Load(LB1, 2, PAUSE, tls=shop) as haproxy, Load(LB2, 2, PAUSE, tls=shop) as nginx:
        for _ in range(RENEWALS):
            done = cluster("certs", "renew", "-C", tls.folder, "--force", "-o", "json")
            assert done.code == 0, done
        nginx.run(1.0)
    for load in (haproxy, nginx):
        print(f"renewed under load: {load.good.total()} answers, {len(load.bad)} failed {load.bad[:3]}")
        assert fetch_serial(context, load.address, 443, "shop.example.com") != before[load.address]
        assert load.good.total() > 100
        assert not load.bad


def test_a_killed_server_behind_nginx_fails_no_request(tls: Stack) -> None:
    load = kill_server(tls, LB2, "web2", secure_shop(tls))
    assert load.good["web1"] > 50
    assert not load.bad


@pytest.mark.usefixtures("tls")
def test_plain_http_is_redirected() -> None:
    for address in (LB1, LB2):
        connection = http.client.HTTPConnection(address, timeout=5)
        connection.request("GET", "/x?y=1", headers={"Host": "shop.example.com"})
        response = connection.getresponse()
        assert (response.status, response.headers["Location"]) == (308, "https://shop.example.com/x?y=1")


def test_a_second_run_changes_nothing(tls: Stack) -> None:
    assert up(tls).json["changed"] == 0


def test_expired_certificate_and_wrong_key_are_noticed_and_renewed(tls: Stack) -> None:
    """The checks report an expired certificate and a wrong key, and `cluster certs renew` repairs both.

    lb1 gets the expired certificate. On lb2, the key file is overwritten while nginx keeps running.
    """
    install_certificate(
        tls,
        "lb1",
        "edge-secure",
        *issue_certificate(issuing_authority(tls), not_before=datetime.now(UTC) - timedelta(days=91)),
    )
    wrong_key = private_key_pem(ec.generate_private_key(ec.SECP256R1()))
    tls.on("lb2", f"cat > {CERT_DIR}/side-secure/key.pem <<'END'\n{wrong_key}END")
    context = client_context(tls)
    with pytest.raises(ssl.SSLCertVerificationError, match="expired"):
        fetch_serial(context, LB1, 443, "shop.example.com")
    assert fetch_serial(context, LB2, 443, "shop.example.com")
    problems = [row for row in tls.status()["problems"] if "edge-secure" in row]
    assert problems == [
        "lb1: certificate edge-secure: it has expired; next: cluster certs renew edge-secure --node lb1"
    ]
    assert cluster("certs", "-C", tls.folder).code == 1
    verified = cluster("verify", tls.folder, "--role", "certificates")
    assert verified.code == 5
    assert "it has expired" in verified.err
    assert "it is for another key" in verified.err
    assert cluster("certs", "renew", "-C", tls.folder).code == 0
    for address in (LB1, LB2):
        assert fetch_serial(context, address, 443, "shop.example.com")
    assert wrong_key not in tls.on("lb2", f"cat {CERT_DIR}/side-secure/key.pem")
    assert tls.status()["healthy"]


def test_certificate_of_another_authority_is_refused_and_replaced(tls: Stack) -> None:
    scope = Scope(frozenset({"lb1", "e2e-tls.internal", "shop.example.com"}), frozenset({"10.89.122.0/25"}))
    now = datetime.now(UTC)
    install_certificate(
        tls,
        "lb1",
        "edge-secure",
        *issue_certificate(new_issuing_ca(new_root_ca("e2e-tls", now), "e2e-tls", scope, now), not_before=now),
    )
    context = client_context(tls)
    with pytest.raises(ssl.SSLCertVerificationError):
        fetch_serial(context, LB1, 443, "shop.example.com")
    verified = cluster("verify", tls.folder, "--role", "certificates", "--node", "lb1")
    assert "another CA signed it" in verified.err
    assert up(tls).code == 0
    assert fetch_serial(context, LB1, 443, "shop.example.com")


def test_a_plan_shows_expiry_dates_and_creates_nothing(tls: Stack) -> None:
    tls.on("lb1", f"mv {CERT_DIR}/edge-secure/cert.pem /root/kept.pem")
    planned = cluster("plan", tls.folder, "--only", "certificates", "-o", "json")
    tls.on("lb1", f"mv /root/kept.pem {CERT_DIR}/edge-secure/cert.pem")
    assert planned.code == 3
    (change,) = planned.json["changes"]
    until = datetime.now(UTC) + timedelta(days=90)
    assert (
        f"would be issued for lb1, lb1.e2e-tls.internal, shop.example.com, {LB1} until {until:%Y-%m-%d}"
        in (change["diff"])
    )


def test_with_an_offline_root_renewals_work_but_new_domains_are_refused(tls: Stack, tmp_path: Path) -> None:
    """While the root CA's key is offline, only a command that needs this key fails. Its error explains why."""
    (tmp_path / "pass").write_text("correct horse battery staple\n")
    args = ("-C", tls.folder, "--passphrase-file", tmp_path / "pass", tmp_path / "root.key")
    assert cluster("certs", "take-offline", *args).code == 0
    assert cluster("certs", "renew", "-C", tls.folder, "-n", "lb1", "--force").code == 0
    text = (tls.folder / "topology.yml").read_text()
    (tls.folder / "topology.yml").write_text(
        text.replace("[shop.example.com]", "[shop.example.com, new.example.org]")
    )
    refused = up(tls)
    assert refused.code == 1
    assert "it is not allowed to certify new.example.org" in refused.err
    assert "cluster certs bring-online" in refused.err
    assert cluster("certs", "bring-online", *args).code == 0
    assert up(tls).code == 0
    assert fetch_serial(client_context(tls), LB1, 443, "new.example.org")


def test_an_operator_supplied_certificate_is_validated_and_used(tls: Stack) -> None:
    """An operator's certificate is refused if its key is wrong. With the right key, haproxy serves it."""
    now = datetime.now(UTC)
    scope = Scope(frozenset({"example.com"}), frozenset({"10.89.122.0/25"}))
    external_ca = new_issuing_ca(new_root_ca("example", now), "example", scope, now)
    key, wrong_key = (private_key_pem(ec.generate_private_key(ec.SECP256R1())) for _ in range(2))
    terms = Terms(frozenset({"www1.example.com"}), frozenset(), "server", timedelta(days=90))
    (tls.folder / "www.pem").write_text(
        sign(external_ca, signing_request(key, ["www1.example.com"]).decode(), terms, now)
    )
    (tls.folder / "www.key").write_text(wrong_key)
    text = (tls.folder / "topology.yml").read_text()
    changed = text.replace(
        "{names: [www1.example.com]}", "{names: [www1.example.com], certificate: www.pem, key: www.key}"
    )
    (tls.folder / "topology.yml").write_text(changed)
    refused = cluster("validate", tls.folder)
    assert refused.code == 2
    assert "the key does not belong to the certificate" in refused.err
    assert cluster("up", tls.folder).code == 2
    (tls.folder / "www.key").write_text(key)
    assert cluster("validate", tls.folder).code == 0
    assert up(tls).code == 0
    assert fetch_serial(context_trusting(to_pem([external_ca.root])), LB1, 8443, "www1.example.com")
    (tls.folder / "topology.yml").write_text(text)


def test_both_engines_get_certificates_from_an_acme_service(tls: Stack) -> None:
    """haproxy and nginx answer the challenges of a real ACME service, and use the certificates that it issues."""
    root = start_pebble(tls, "web1", {name: address for address, name in NAMES.items()})
    text = (tls.folder / "topology.yml").read_text()
    with_acme = text.replace("[www1.example.com]", "[www1.example.com], acme: true")
    (tls.folder / "topology.yml").write_text(
        with_acme.replace("[www2.example.com]", "[www2.example.com], acme: true")
    )
    done = up(tls)
    assert done.code == 0, done
    context = context_trusting(root)
    serials = {address: fetch_serial(context, address, 8443, NAMES[address]) for address in NAMES}
    assert up(tls).json["changed"] == 0
    assert cluster("certs", "renew", "-C", tls.folder, "--force", "edge-public").code == 0
    assert fetch_serial(context, LB1, 8443, NAMES[LB1]) != serials[LB1]
    assert fetch_serial(context, LB2, 8443, NAMES[LB2]) == serials[LB2]


def test_no_temporary_key_files_remain(tls: Stack) -> None:
    for node in ("lb1", "lb2"):
        assert tls.on(node, "find /run /tmp /etc/cluster -name '*.new' -o -name 'cluster-*.key'").strip() == ""
