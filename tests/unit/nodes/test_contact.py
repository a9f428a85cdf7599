"""Tests for the first connection to a node: SSH errors and stored host keys."""

from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.nodes import contact
from cluster_cli.nodes.contact import Contact
from cluster_cli.nodes.ssh import CommandResult
from cluster_cli.render.workspace import Workspace

KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAmTDUwgdB2LJ9ZBqUxEQDpyZ9tc0sFiZ9dTbuvBGmKZ"


@pytest.fixture
def workspace(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Workspace:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    monkeypatch.setenv("XDG_RUNTIME_DIR", str(tmp_path))
    (tmp_path / "topology.yml").write_text(
        "name: shop\nnetwork: {subnet: 10.0.0.0/24}\nnodes:\n"
        "  a: {address: 10.0.0.1}\n  b: {address: 10.0.0.2, ssh: {port: 2222}}\n"
    )
    return Workspace.open(tmp_path)


@pytest.mark.parametrize(
    ("err", "verdict"),
    [
        ("@@@ WARNING: REMOTE HOST IDENTIFICATION HAS CHANGED! @@@\nHost key verification failed.", "key-changed"),
        ("No ED25519 host key is known for a\nHost key verification failed.", "key-unknown"),
        ("admin@a: Permission denied (publickey).", "denied"),
        ("ssh: connect to host a port 22: No route to host", "unreachable"),
    ],
)
def test_ssh_errors_are_distinguished(err: str, verdict: str) -> None:
    assert contact.classify_result(CommandResult("a", 255, "", err)) == verdict


def test_missing_sudo_or_python_is_reported() -> None:
    assert contact.classify_result(CommandResult("a", 0, "cluster-contact\n", "")) == "ok"
    assert contact.classify_result(CommandResult("a", 0, "no-sudo\ncluster-contact\n", "")) == "no-sudo"
    assert (
        contact.classify_result(CommandResult("a", 0, "no-python\nno-sudo\ncluster-contact\n", "")) == "no-python"
    )


def test_keys_are_pinned_by_address_and_port_and_replaced(workspace: Workspace) -> None:
    known_hosts = workspace.paths.known_hosts
    assert contact.pin_host_keys(workspace, {"a": (KEY,), "b": (KEY,)})
    assert [line.split()[0] for line in known_hosts.read_text().splitlines()] == ["10.0.0.1", "[10.0.0.2]:2222"]
    assert not contact.pin_host_keys(workspace, {"b": (KEY,)})
    other_key = KEY[:-1] + "Y"
    assert contact.pin_host_keys(workspace, {"b": (other_key,)})
    assert known_hosts.read_text().splitlines() == [f"10.0.0.1 {KEY}", f"[10.0.0.2]:2222 {other_key}"]


def test_the_authority_is_stored_in_addition_to_pinned_keys(workspace: Workspace) -> None:
    contact.pin_host_keys(workspace, {"a": (KEY,)})
    contact.trust_authority(workspace, [KEY])
    contact.trust_authority(workspace, [KEY])
    lines = workspace.paths.known_hosts.read_text().splitlines()
    assert lines == [f"@cert-authority 10.0.0.1,[10.0.0.2]:2222 {KEY}", f"10.0.0.1 {KEY}"]
    assert contact.fingerprints(workspace.paths.known_hosts, workspace.host("a")) == [
        contact.fingerprint(KEY.split()[1])
    ]


def test_a_changed_key_stops_everything_and_shows_both() -> None:
    contacts = {
        "a": Contact("a", "key-changed", "", pinned="SHA256:old", offered="SHA256:new"),
        "b": Contact("b", "ok"),
    }
    with pytest.raises(ClusterError) as caught:
        contact.refuse_changed_keys(contacts)
    assert caught.value.code == Exit.UNREACHABLE
    assert "stored SHA256:old, presented SHA256:new" in caught.value.where


def test_the_error_for_each_unusable_node_has_a_hint() -> None:
    contacts = {
        name: Contact(name, name, "why")  # type: ignore[arg-type]
        for name in ("denied", "no-sudo", "no-python", "unreachable")
    }
    errors = contact.unusable_node_errors(contacts)
    assert len(errors) == 4
    assert all(error.hint and error.code == Exit.UNREACHABLE for error in errors)
    assert "{{" not in "".join(error.hint for error in errors)


@pytest.mark.parametrize(
    ("reason", "advice"),
    [
        ("sudo: sorry, you must have a tty to run sudo", "Defaults:admin !requiretty"),
        ("sudo: a password is required", "passwordless sudo"),
    ],
)
def test_the_advice_fits_the_reason_that_sudo_gives(
    workspace: Workspace, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, reason: str, advice: str
) -> None:
    (tmp_path / "sudo").write_text(f"#!/bin/sh\necho '{reason}' >&2; exit 1\n")
    (tmp_path / "sudo").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    monkeypatch.setattr(contact.ssh, "argv", lambda *_: ["sh", "-c"])
    [error] = contact.unusable_node_errors({"a": contact.contact_one(workspace, workspace.host("a"), "", "pass")})
    assert error.why == reason
    assert advice in error.hint
