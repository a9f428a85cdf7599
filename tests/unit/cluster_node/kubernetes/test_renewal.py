"""The timer renews the control plane's certificates before they expire, even if another node stays down."""

import time
from pathlib import Path

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.kubernetes import certificates

DAY, SETTINGS = 86400, {"node": "cp1", "control_plane": ["cp1", "cp2", "cp3"]}


def renews(days_left: int, folder: Path, monkeypatch: pytest.MonkeyPatch) -> bool:
    """Return whether kubeadm is asked for new certificates while a member of etcd is down."""

    def incomplete(_: object) -> None:
        raise RefusedError("the control plane must be complete")

    calls, end = [], time.time() + days_left * DAY
    monkeypatch.setattr(certificates, "RENEWING", folder / "renewing")
    monkeypatch.setattr(certificates, "validity", lambda _: (end - 365 * DAY, end))
    monkeypatch.setattr(certificates, "retry", incomplete)
    monkeypatch.setattr(certificates, "init_documents", lambda _: [])
    monkeypatch.setattr(certificates, "kubeadm", lambda _, *words: calls.append(words))
    monkeypatch.setattr(certificates, "with_kubelet_stopped", lambda *_, **__: None)
    certificates.renew_servers(SETTINGS)
    return calls == [("certs", "renew", "all")]


def test_a_renewal_waits_for_a_failed_node_only_while_there_is_time(tmp_path, monkeypatch) -> None:
    assert not renews(200, tmp_path, monkeypatch)
    with pytest.raises(RefusedError, match="must be complete"):
        renews(100, tmp_path, monkeypatch)
    assert renews(20, tmp_path, monkeypatch)
