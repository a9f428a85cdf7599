"""Secrets are removed from output, in every format and position."""

import base64
import json
import time
from dataclasses import asdict
from datetime import UTC, datetime

import pytest
from hypothesis import assume, given
from hypothesis import strategies as st

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.events import RunEnded, Step, TaskEnded
from cluster_cli.base.keys import password, ssh_private_key
from cluster_cli.security.access.ssh_authority import public_key_line, sign, user_terms
from cluster_cli.security.secrets.redact import MIN_LINE_LENGTH, MIN_SECRET_LENGTH, Redactor

SECRETS = st.text(st.characters(codec="utf-8"), min_size=MIN_SECRET_LENGTH, max_size=80)
TEXTS = st.text(max_size=60)


def task(**texts: str) -> TaskEnded:
    return TaskEnded("web", "web", "Write", "web1", "failed", 1.0, **texts)


@given(SECRETS, TEXTS, TEXTS)
def test_a_secret_in_a_text_is_replaced(secret: str, before: str, after: str) -> None:
    assume(secret not in "[secret db]")
    redacted = Redactor({"db": [secret]})(before + secret + after)
    assert "[secret db]" in redacted
    assert not [part for part in redacted.split("[secret db]") if secret in part]


@given(SECRETS, TEXTS, TEXTS)
def test_a_secret_in_json_is_replaced(secret: str, before: str, after: str) -> None:
    redact = Redactor({"db": [secret]})
    for ascii_only in (True, False):
        text = json.dumps({"text": before + secret + after}, ensure_ascii=ascii_only)
        assert "[secret db]" in redact(text)


@given(
    st.text(st.characters(codec="ascii"), min_size=12, max_size=80), st.binary(max_size=9), st.binary(max_size=9)
)
def test_a_secret_in_base64_is_replaced_at_any_offset(secret: str, before: bytes, after: bytes) -> None:
    redact = Redactor({"db": [secret]})
    for encode in (base64.b64encode, base64.urlsafe_b64encode):
        assert "[secret db]" in redact(encode(before + secret.encode() + after).decode())


@given(st.lists(SECRETS, min_size=2, max_size=5, unique=True), TEXTS)
def test_several_secrets_are_replaced(secrets: list[str], between: str) -> None:
    assume(not any(secret in "[secret db]" for secret in secrets))
    redacted = Redactor({"db": secrets})(between.join(secrets))
    parts = redacted.split("[secret db]")
    assert not any(secret in part for secret in secrets for part in parts)


def test_lines_of_a_key_are_replaced_except_its_begin_and_end_lines() -> None:
    key = ssh_private_key()
    lines = key.splitlines()
    redacted = Redactor({"authority": [key]})("\n".join(f"+    {line}" for line in lines))
    assert lines[0] in redacted
    assert not [line for line in lines[3:-1] if len(line) >= MIN_LINE_LENGTH and line in redacted]
    assert redacted.count("[secret authority]") >= 3


def test_public_keys_are_not_replaced() -> None:
    key = ssh_private_key()
    terms = user_terms(["admin"], 1)
    certificate = sign(key, public_key_line(ssh_private_key(), "node"), terms, "node", datetime.now(UTC))
    redact = Redactor({"authority": [key]})
    assert redact(certificate) == certificate
    assert redact(public_key_line(key, "authority")) == public_key_line(key, "authority")


def test_a_certificate_stored_with_its_key_is_not_replaced() -> None:
    certificate = "-----BEGIN CERTIFICATE-----\nMIIBszCCAVmgAwIBAgIUVpublic\n-----END CERTIFICATE-----\n"
    key = ssh_private_key()
    redact = Redactor({"authority": [certificate + key]})
    assert redact(certificate) == certificate
    assert key.splitlines()[4] not in redact(key)


def test_a_password_in_a_basic_authentication_header_is_replaced() -> None:
    value = password()
    header = base64.b64encode(f"stats:{value}".encode()).decode()
    assert "[secret stats]" in Redactor({"stats": [value]})(f"Authorization: Basic {header}")


def test_both_values_of_a_rotation_are_replaced() -> None:
    redact = Redactor({"db": ["first-value", "second-value"]})
    assert redact("-first-value\n+second-value") == "-[secret db]\n+[secret db]"


def test_secrets_in_all_texts_of_an_event_are_replaced() -> None:
    value = password()
    redact = Redactor({"db": [value]})
    events = [
        Step("lab", f"made {value}", "web1"),
        task(message=f"refused: {value}", diff=f"+{value}"),
        RunEnded(1, 2.0, {"why": [f"x{value}", {"deep": value}]}),
    ]
    for event in events:
        output = json.dumps(asdict(redact.clean_event(event)))
        assert value not in output
        assert "[secret db]" in output
    assert redact.clean_event(events[1]).seconds == 1.0


def test_an_event_without_a_secret_is_unchanged() -> None:
    event = task(message="well")
    assert Redactor({"db": [password()]}).clean_event(event) is event
    assert Redactor().clean_event(event) is event


def test_errors_contain_no_secrets() -> None:
    value = password()
    error = ClusterError(f"what {value}", where=value, why=f"why {value}", hint=value)
    Redactor({"db": [value]}).clean_error(error)
    assert value not in str(error)
    assert value not in repr(error)


@pytest.mark.parametrize("short", ["", "a", "secre"])
def test_short_secrets_are_not_replaced_in_words(short: str) -> None:
    assert Redactor({"db": [short]})("a secret") == "a secret"


def test_a_long_text_is_searched_quickly() -> None:
    redact = Redactor({f"s{n}": [password(), ssh_private_key()] for n in range(20)})
    text = "The quick brown fox jumps over the lazy dog.\n" * 20_000  # 0.9 MB
    start = time.process_time()
    assert redact(text) == text
    assert time.process_time() - start < 3
