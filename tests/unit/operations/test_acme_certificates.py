"""Tests for orders that an ACME service does not fulfil."""

import socket
from contextlib import nullcontext
from datetime import timedelta
from types import SimpleNamespace
from typing import Any

import pytest
import requests
from acme import challenges, errors, messages

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.keys import rsa_private_key
from cluster_cli.operations import acme_certificates
from cluster_cli.operations.acme_certificates import RequestedCertificate, order_if_due
from cluster_cli.security.certificates.acme_order import AcmeService, error_hint, order_certificate
from cluster_cli.security.certificates.external import ExternalCertificate
from tests.unit.services.certificates.test_certificates import NOW, chain

OLD, NEW = "www.example.com", "shop.example.com"


@pytest.fixture
def closed_service() -> Any:
    """Yield an ACME service on a port that refuses connections."""
    with socket.socket() as reserved:
        reserved.bind(("127.0.0.1", 0))
        yield AcmeService(f"http://127.0.0.1:{reserved.getsockname()[1]}/directory", rsa_private_key())


@pytest.mark.parametrize(
    ("names", "day", "continues"), [((OLD,), 70, True), ((OLD,), 80, False), ((OLD, NEW), 1, False)]
)
def test_a_failed_order_stops_the_run_unless_the_old_certificate_suffices(
    closed_service: AcmeService, monkeypatch: pytest.MonkeyPatch, names: tuple[str, ...], day: int, continues: bool
) -> None:
    monkeypatch.setattr(acme_certificates, "acme_certificate", lambda *_: ExternalCertificate(chain({OLD}), ""))
    monkeypatch.setattr(acme_certificates, "acme_service", lambda *_: closed_service)
    monkeypatch.setattr(acme_certificates, "ordered_by_nodes", lambda *_: [""])
    monkeypatch.setattr(acme_certificates, "now", lambda: NOW + timedelta(days=day))
    steps: list[Any] = []
    run: Any = SimpleNamespace(workspace=None, emit=steps.append)
    if continues:
        assert not order_if_due(run, run, RequestedCertificate("edge", names, "edge"), force=False)
        assert "the old certificate is still valid" in str(steps)
    else:
        with pytest.raises(ClusterError, match="issued no certificate"):
            order_if_due(run, run, RequestedCertificate("edge", names, "edge"), force=False)


@pytest.mark.parametrize(("renewed", "orders"), [((True, True), False), ((True, False), True), ((), True)])
def test_nothing_is_ordered_if_all_nodes_have_renewed(
    closed_service: AcmeService, monkeypatch: pytest.MonkeyPatch, renewed: tuple[bool, ...], orders: bool
) -> None:
    stored = ExternalCertificate(chain({OLD}, days=1), "")
    monkeypatch.setattr(acme_certificates, "acme_certificate", lambda *_: stored)
    monkeypatch.setattr(acme_certificates, "acme_service", lambda *_: closed_service)
    monkeypatch.setattr(acme_certificates, "ordered_by_nodes", lambda *_: [chain({OLD}) * it for it in renewed])
    monkeypatch.setattr(acme_certificates, "now", lambda: NOW + timedelta(days=2))
    run: Any = SimpleNamespace(workspace=None)
    with pytest.raises(ClusterError, match="issued no certificate") if orders else nullcontext():
        assert not order_if_due(run, run, RequestedCertificate("edge", (OLD,), "edge"), force=False)


def test_an_unreachable_service_is_not_blamed_on_the_load_balancer(closed_service: AcmeService) -> None:
    with pytest.raises(ClusterError) as caught:
        order_certificate(closed_service, [OLD])
    assert "this machine can reach it" in caught.value.hint


def failed_challenge(code: str) -> Exception:
    challenge = messages.ChallengeBody(
        chall=challenges.HTTP01(token=b"x" * 16), error=messages.Error.with_code(code)
    )
    authorization = messages.AuthorizationResource(body=messages.Authorization(challenges=[challenge]))
    return errors.ValidationError([authorization])


@pytest.mark.parametrize(
    ("error", "words"),
    [
        (failed_challenge("connection"), "port 80"),
        (failed_challenge("unauthorized"), "port 80"),
        (failed_challenge("dns"), "DNS record"),
        (errors.IssuanceError(messages.Error.with_code("caa")), "CAA"),
        (messages.Error.with_code("rateLimited"), "wait until"),
        (messages.Error.with_code("unauthorized"), "objects to"),
        (messages.Error.with_code("invalidContact"), "acme.email"),
        (requests.exceptions.SSLError(), "acme.authority"),
        (errors.TimeoutError(), "did not finish"),
    ],
)
def test_the_hint_fits_the_error(error: Exception, words: str) -> None:
    assert words in error_hint(error)
    assert ("port 80" in error_hint(error)) == (words == "port 80")
