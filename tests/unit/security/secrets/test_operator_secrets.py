"""Secrets that only the operator can provide are requested before any change."""

import base64
import os
from pathlib import Path

import pytest

from cluster_cli.render.load import parse
from cluster_cli.security.secrets.operator_secrets import secret_problems
from cluster_cli.security.secrets.secret import Secret
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.topology.references import secret_references
from tests import fork_server
from tests.fork_server import CLUSTER

TOPOLOGY = """
name: shop
provider: podman
network: {subnet: 10.89.121.0/24}
nodes: {a: {}}
monitoring:
  nodes: [a]
  receivers:
    pager: {webhook: {url_secret: pager_url, token: pager_token}}
    people: {email: {to: a@example.com, sender: b@example.com, server: mail.example.com, user: c, password: word}}
    chat: {webhook: {url: "https://chat.example.com"}}
logs:
  nodes: [a]
  ship:
    search: {elasticsearch: "https://search.example.com", user: c, password: search_password}
    loki: {loki: "https://loki.example.com", token: loki_token}
"""
VALID = {
    name: Secret(value=value)
    for name, value in {
        "pager_url": "https://pager.example.com/x",
        "pager_token": "t",
        "word": "w",
        "search_password": "s",
        "loki_token": "l",
    }.items()
}


def problems(**changed: str | None) -> list[str]:
    """Return the errors after some secrets in VALID were changed. The value None removes a secret."""
    replaced = {name: Secret(value=value) for name, value in changed.items() if value is not None}
    secrets = {name: item for name, item in (VALID | replaced).items() if changed.get(name, "") is not None}
    return [
        f"{'.'.join(map(str, item.path))}: {item.message}" for item in secret_problems(parse(TOPOLOGY), secrets)
    ]


def test_all_secrets_in_the_topology_are_found() -> None:
    assert [name for _, name in secret_references(parse(TOPOLOGY))] == [*VALID]
    assert problems() == []


def test_missing_and_empty_secrets_are_reported_with_their_field() -> None:
    assert problems(pager_token=None, word=" ", loki_token=None) == [
        "monitoring.receivers.pager.webhook.token: there is no secret pager_token",
        "monitoring.receivers.people.email.password: the secret word is empty",
        "logs.ship.loki.token: there is no secret loki_token",
    ]


BUCKET = """
name: shop
nodes: {a: {address: 192.0.2.1}, b: {address: 192.0.2.2}, bak: {address: 192.0.2.3}}
network: {subnet: 192.0.2.0/24}
databases: {main: {mode: replication, nodes: [a, b]}}
backup:
  nodes: [bak]
  store:
    s3: {endpoint: "https://s3.example.com", bucket: backups, access_key_id: s3_id, secret_access_key: s3_key}
"""


def test_access_keys_of_buckets_are_checked() -> None:
    topology = parse(BUCKET)
    assert [name for _, name in secret_references(topology)] == ["s3_id", "s3_key"]
    messages = [str(problem) for problem in secret_problems(topology, {"s3_key": Secret(value="with a space")})]
    assert messages == [
        "backup.store.s3.access_key_id: there is no secret s3_id (run `cluster secrets set s3_id`)",
        "backup.store.s3.secret_access_key: the secret s3_key is not an access key: it has a space, a quote, or "
        "one of # ; % ` \\ (run `cluster secrets set s3_key`, and enter the key as issued, on one line)",
    ]
    for value in ("AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY=", "backup:bak2", "x-y_z.~@"):
        assert list(secret_problems(topology, dict.fromkeys(("s3_id", "s3_key"), Secret(value=value)))) == []


def test_an_invalid_url_is_reported_without_its_value() -> None:
    assert problems(pager_url="tokens-are-here") == [
        "monitoring.receivers.pager.webhook.url_secret: the secret pager_url is not a URL"
    ]


@pytest.mark.parametrize("verb", ["validate", "plan", "up"])
@pytest.mark.parametrize(("text", "line", "name"), [(TOPOLOGY, 9, "pager_token"), (BUCKET, 9, "s3_id")])
def test_commands_stop_before_any_change(
    verb: str, text: str, line: int, name: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for kind in ("CONFIG", "STATE"):
        monkeypatch.setenv(f"XDG_{kind}_HOME", str(tmp_path / kind.lower()))
    monkeypatch.setenv("PATH", str(CLUSTER.parent))  # if the run did not stop, it would report podman as missing
    (tmp_path / "topology.yml").write_text(text)
    secrets = Secrets.open(tmp_path / "secrets.yml", "shop")
    secrets.ensure("word", lambda: "w")
    process = fork_server.run([verb, tmp_path], os.environ)
    assert process.returncode == 2, process.stderr
    assert f"topology.yml:{line}:" in process.stderr
    assert f"there is no secret {name} (run `cluster secrets set {name}`)" in process.stderr
    assert "podman" not in process.stderr


SHARE = """
name: shop
provider: podman
network: {subnet: 10.0.0.0/24}
nodes: {a: {}, b: {}, c: {}}
load_balancers: {files: {nodes: [a, b], virtual_ips: [{address: 10.0.0.100}]}}
shares:
  homes:
    nodes: [a, b, c]
    nfs: {through: files, networks: [192.0.2.0/24], kerberos: {principal: nfs/files@SHOP.TEST, keytab: key}}
"""


def keytab_entry(principal: str) -> bytes:
    """Return an entry of a keytab, with zeros in place of the key."""
    names, realm = principal.split("@")
    texts = b"".join(len(text).to_bytes(2) + text.encode() for text in (realm, *names.split("/")))
    body = (names.count("/") + 1).to_bytes(2) + texts + bytes(45)
    return len(body).to_bytes(4) + body


def keytab_errors(content: bytes) -> list[str]:
    secret = Secret(value=base64.encodebytes(content).decode())  # with line breaks
    return [problem.message for problem in secret_problems(parse(SHARE), {"key": secret})]


def test_a_keytab_needs_a_key_of_the_principal() -> None:
    ours, other, deleted = (
        keytab_entry("nfs/files@SHOP.TEST"),
        keytab_entry("alice@SHOP.TEST"),
        b"\xff\xff\xff\xfd...",
    )
    assert keytab_errors(b"\5\2" + other + deleted + ours + ours) == []
    assert keytab_errors(b"\5\2" + other + other) == [
        "the keytab key has no key for nfs/files@SHOP.TEST, only for alice@SHOP.TEST"
    ]


def test_an_incomplete_keytab_is_refused() -> None:
    keytab = b"\5\2" + keytab_entry("nfs/files@SHOP.TEST")
    for size in range(1, len(keytab)):
        assert keytab_errors(keytab[:size]) == ["the secret key is not a base64-encoded keytab file"]
