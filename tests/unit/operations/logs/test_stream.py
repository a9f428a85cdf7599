"""Commands whose output is streamed from nodes."""

import pytest

from cluster_cli.contract.host import Host
from cluster_cli.operations.logs import stream


@pytest.mark.parametrize(
    ("become", "sent"), [(True, "sudo -n sh -c 'umask 022; journalctl -f'"), (False, "umask 022; journalctl -f")]
)
def test_sudo_is_only_used_if_needed(monkeypatch: pytest.MonkeyPatch, become: bool, sent: str) -> None:  # noqa: FBT001
    monkeypatch.setattr(stream.ssh, "argv", lambda _: ["echo"])
    host = Host(name="web1", address="10.0.0.1", groups=(), vars={"ansible_become": become})
    assert list(stream.stream_lines([host], "journalctl -f")) == [("web1", sent)]


def test_output_with_any_bytes_is_streamed(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(stream.ssh, "argv", lambda _: ["sh", "-c"])
    host = Host(name="web1", address="10.0.0.1", groups=(), vars={"ansible_become": False})
    assert [line for _, line in stream.stream_lines([host], r"printf 'a\214\nb\n'")] == ["a\ufffd", "b"]
