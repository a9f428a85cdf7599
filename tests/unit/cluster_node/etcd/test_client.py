"""Responses of etcd's JSON gateway."""

import http.client
import json
from types import SimpleNamespace

import pytest

from cluster_node.etcd import client


@pytest.mark.parametrize("key", ["error", "message"], ids=["Debian 12", "Debian 13"])
def test_the_reason_for_a_refusal_is_reported(monkeypatch: pytest.MonkeyPatch, key: str) -> None:
    body = json.dumps({key: "etcdserver: authentication is not enabled", "code": 9}).encode()
    response = SimpleNamespace(status=400, reason="Bad Request", read=lambda: body)
    connection = SimpleNamespace(request=lambda *_: None, getresponse=lambda: response, close=lambda: None)
    monkeypatch.setattr(client, "tls_context", lambda _: None)
    monkeypatch.setattr(http.client, "HTTPSConnection", lambda *_, **__: connection)
    member = client.Client({"addresses": {"n1": "10.0.0.11"}, "password": "secret"}, "n1")
    with pytest.raises(client.EtcdError, match="n1: etcdserver: authentication is not enabled") as raised:
        member.call("auth/authenticate")
    assert raised.value.code == 9
    member.log_in()  # a cluster without accounts needs no login
    assert member.token == ""
