"""Tests of the certificates on a node: validity, file permissions, and use by the services."""

import os
from datetime import UTC, datetime, timedelta

import client
import files
import frontends
import pytest
import tls

from cluster_cli.base.certificates import fingerprint, is_key_of, read_chain, split_names
from cluster_cli.contract.secret_names import TLS_ISSUING
from cluster_cli.security.certificates.authority import IN_LAST_THIRD, Authority, Terms, renewal_reason
from cluster_cli.security.secrets.store import Secrets

CERT_DIR = "/etc/cluster/certificates"
COLLECT = {
    "authority": files.content(f"{CERT_DIR}/ca.pem"),
    "addresses": "ip -brief address",
    "chains": f"cd {CERT_DIR} && for name in */; do echo == ${{name%/}}; cat $name/cert.pem; done",
    "publics": f"cd {CERT_DIR} && for name in */; do echo == ${{name%/}}; "
    "openssl pkey -pubout -in $name/key.pem; done",
    "private": f"find {CERT_DIR} -name 'key.pem' -o -name 'combined.pem' | xargs stat -c '%n %a %U %G'",
    "combined": f"cd {CERT_DIR} && for d in */; do "
    "[ ! -e $d/combined.pem ] || cat $d/cert.pem $d/key.pem | cmp - $d/combined.pem; done",
}
ENGINES = ("haproxy", "nginx")


def split_sections(text):
    """Return the parts of a text by their headings, which begin with `== `."""
    rows = [part.split("\n", 1) for part in text.split("== ")[1:]]
    return {name.strip(): body for name, body in rows}


def issuing_authority(node):
    """Return the issuing authority from the secrets on the control machine."""
    secrets = Secrets.open(node.vars["cluster_secrets"], node.vars["cluster_name"])
    return Authority.read(secrets.get(TLS_ISSUING), TLS_ISSUING)


def tls_frontends(node):
    """Return each TLS frontend of the load balancer on this node, with its address and port."""
    return [
        (frontend, *frontends.address_and_port(node, frontend))
        for engine in ENGINES
        if engine in node.groups
        for frontend in node.vars[f"{engine}_frontends"]
        if "tls" in frontend
    ]


def test_every_certificate_is_valid(node, observed):
    chains, public_keys = split_sections(observed["chains"].stdout), split_sections(observed["publics"].stdout)
    authority, now = issuing_authority(node), datetime.now(UTC)
    life = timedelta(seconds=node.vars["certificates_life_seconds"])
    for row in node.vars["certificates_wanted"]:
        if row["source"] != "authority":
            assert is_key_of(public_keys[row["name"]], read_chain(chains[row["name"]])[0])
            continue
        names, addresses = split_names([*row["names"], *row["addresses"]])
        terms = Terms(names, addresses, row["usage"], life)
        reason = renewal_reason(chains[row["name"]], public_keys[row["name"]], authority, terms, now)
        # accept a certificate in the last third of its life, because the node renews it in its next turn
        assert reason in ("", IN_LAST_THIRD), f"{row['name']}: {reason}"


def test_node_trusts_the_root_certificate(node, observed):
    assert read_chain(observed["authority"].stdout) == (issuing_authority(node).root,)


def test_keys_are_readable_by_their_service_only(node, observed):
    """Only root and the service's group can read a private key, even if the topology no longer needs the key."""
    groups = {row["name"]: row["group"] for row in node.vars["certificates_wanted"]}
    for line in observed["private"].stdout.splitlines():
        path, mode, owner, group = line.split()
        expected_group = groups.get(path.split("/")[-2], group)
        assert (mode, owner, group) == ("600" if expected_group == "root" else "640", "root", expected_group), path


def test_combined_files_contain_the_chain_and_the_key(observed):
    assert (observed["combined"].rc, observed["combined"].stdout) == (0, "")


@pytest.fixture
def served(node, observed):
    """Return the certificate that each frontend sends. The client verifies the chain and the name.

    A frontend that listens only on a virtual IP of another node is left out, because that node would answer.
    """
    if "MOLECULE_SCENARIO_NAME" in os.environ and os.environ["MOLECULE_SCENARIO_NAME"] == "certificates":
        pytest.skip("no service runs in this scenario")
    certificates = {}
    for frontend, address, port in tls_frontends(node):
        if address != node.address and f" {address.strip('[]')}/" not in observed["addresses"].stdout:
            continue
        proxied = frontend.get("accept_proxy", False)
        settings = tls.frontend_settings(node, frontend)
        certificates[frontend["tls"]["certificate"]] = client.fetch_certificate(
            node, address, port, settings, proxied=proxied
        )
    if not certificates:
        pytest.skip("no frontend of this node uses TLS")
    return certificates


def test_clients_receive_the_certificate_on_disk(served, observed):
    chains = split_sections(observed["chains"].stdout)
    for folder, received in served.items():
        on_disk = read_chain(chains[folder.rsplit("/", 1)[1]])[0]
        assert fingerprint(on_disk) == fingerprint(tls.parse_der(received)), (
            f"{folder} was renewed, but the load balancer still serves the old certificate"
        )
