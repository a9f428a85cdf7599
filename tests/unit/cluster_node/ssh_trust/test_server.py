"""What the SSH server of a machine does today, and must go on doing."""

import pwd
import subprocess
from pathlib import Path

import jinja2
import pytest
import yaml

from cluster_node.ssh_trust import server
from tests.paths import ROOT

ROOT_ACCOUNT = pwd.getpwuid(0)


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setattr(server, "FOLDER", str(tmp_path))
    monkeypatch.setattr(server, "CLUSTER_CONFIG", str(tmp_path / "00-cluster.conf"))
    monkeypatch.setattr(server, "OTHER_DEFAULT_KEYS", (str(tmp_path / "ecdsa"), str(tmp_path / "rsa")))
    (tmp_path / "00-cluster.conf").write_text("HostKey /of/the/cluster\nMaxAuthTries 3\n")
    return tmp_path


def lines(folder: Path, text: str) -> list[list[str]]:
    """Return the lines of a configuration that includes a file with this text."""
    (folder / "sshd_config").write_text("# it's a comment\nInclude *.conf\n")
    (folder / "50-own.conf").write_text(text)
    return list(server.own_lines(str(folder / "sshd_config")))


def apply(folder: Path, own: list[list[str]], user: str = "admin", **report: list[str]) -> list[str]:
    """Write the cluster's file for a machine with this configuration. Return the lines that are no comments."""
    template = jinja2.Template((ROOT / "roles/ssh_trust/templates/sshd_config.j2").read_text(), trim_blocks=True)
    found = {"own_settings": server.own_settings(own), "exceptions": server.exceptions(own, {user})}
    variables = yaml.safe_load((ROOT / "roles/ssh_trust/defaults/main.yml").read_text())
    variables |= {"ssh_trust_user": user, "__ssh_trust_server": found | report, "__ssh_trust_node": {}}
    (folder / "00-cluster.conf").write_text(text := template.render(variables))
    return [line for line in text.splitlines() if not line.startswith("#")]


def test_the_default_host_keys_that_exist_stay(folder: Path) -> None:
    (folder / "rsa").touch()
    assert server.host_keys(lines(folder, "#HostKey /unused")) == [server.CLUSTER_KEY, str(folder / "rsa")]


def test_a_configured_host_key_is_not_hidden_by_the_clusters(folder: Path) -> None:
    own = folder / "own key"
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", own], check=True)
    assert server.host_keys(lines(folder, f'hostkey="{own}"\nHostKey /rsa')) == [str(own), server.CLUSTER_KEY]
    assert server.host_keys(lines(folder, f"HostKey {server.CLUSTER_KEY}")) == []


@pytest.mark.parametrize(
    ("text", "tries"),
    [("", 6), ("MaxAuthTries 10", 10), ("MaxAuthTries 1", 3), ("Match User a\nMaxAuthTries 1", 6)],
)
def test_the_limit_of_tries_is_not_lowered(folder: Path, text: str, tries: int) -> None:
    assert server.max_auth_tries(lines(folder, text)) == tries


@pytest.mark.parametrize(
    ("settings", "excluded_by"),
    [
        ({"allowusers": ["ro?t@10.0.0.*"], "denyusers": ["root@192.0.2.1"]}, ""),
        ({"allowusers": ["alice"]}, "AllowUsers"),
        ({"allowusers": ["root"], "denyusers": ["r*"]}, "DenyUsers"),
        ({"allowgroups": ["staff"]}, "AllowGroups"),
        ({"denygroups": ["root"]}, "DenyGroups"),
    ],
)
def test_allow_and_deny_lists(settings: dict[str, list[str]], excluded_by: str) -> None:
    assert server.excluding_list(settings, ROOT_ACCOUNT) == excluded_by


def test_an_account_that_jumps_to_an_ssh_port_keeps_forwarding(
    folder: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    daemon = pwd.getpwnam("daemon").pw_uid
    sockets = f"""0 0 10.0.0.1:22 10.0.0.9:5000 users:(("sshd",pid=7,fd=4)) ino:1 sk:1
0 0 10.0.0.1:4000 10.0.0.2:2222 users:(("sshd-session",pid=8,fd=9)) uid:{daemon} ino:2 sk:2
0 0 10.0.0.1:4001 10.0.0.2:389 users:(("sshd",pid=9,fd=9)) ino:3 sk:3
0 0 10.0.0.1:4002 10.0.0.2:22 users:(("ssh",pid=10,fd=3)) ino:4 sk:4"""
    monkeypatch.setattr(server, "output", lambda *_: sockets)
    assert server.jump_accounts(["2222"]) == ["daemon"]

    apply(folder, [], jump_accounts=["daemon"])
    sockets = ""
    assert server.jump_accounts([]) == ["daemon"], "a run without the jump host must not lock its user out"


@pytest.mark.parametrize(
    ("text", "omitted"),
    [
        ("PermitRootLogin yes\nAuthenticationMethods publickey,password publickey", set()),
        ("Match User a\nPermitRootLogin no\nAuthenticationMethods publickey,password", set()),
        ("PermitRootLogin No", {"PermitRootLogin"}),
        ("Match User a\nBanner none\nMatch all\nPermitRootLogin forced-commands-only", {"PermitRootLogin"}),
        ("AuthenticationMethods publickey,publickey", {"AuthenticationMethods"}),
        ("AuthenticationMethods publickey,password", {"AuthenticationMethods", "PasswordAuthentication"}),
        ("Match User a\nAuthenticationMethods any", {"AuthenticationMethods"}),
    ],
)
def test_a_stricter_setting_of_the_machine_is_not_overridden(folder: Path, text: str, omitted: set[str]) -> None:
    applied = apply(folder, lines(folder, text))
    assert {line.split()[0] for line in set(apply(folder, [])) - set(applied)} == omitted


def test_a_match_block_ends_with_its_file(folder: Path) -> None:
    (folder / "60-strict.conf").write_text("PermitRootLogin no")
    assert server.own_settings(lines(folder, "Match User a\nBanner none")) == ["PermitRootLogin"]


@pytest.mark.parametrize(
    ("text", "user", "setting"),
    [
        ("PermitRootLogin no", "root", server.ROOT_WITH_KEY),
        ("AuthenticationMethods publickey,keyboard-interactive:pam", "admin", server.KEY_ALONE),
    ],
)
def test_the_operator_keeps_a_login_that_the_clusters_file_allowed(
    folder: Path, text: str, user: str, setting: str
) -> None:
    own = lines(folder, text)
    assert server.exceptions(own, {user}) == []
    apply(folder, [], user)
    tightened = apply(folder, own, user)
    assert setting not in tightened
    assert tightened[tightened.index(f'Match User "{user}"') + 1].strip() == setting
    assert apply(folder, own, user) == tightened


@pytest.mark.parametrize(
    ("addresses", "setting"),
    [
        (["[::]:22", "0.0.0.0:22"], ""),
        (["192.0.2.1:22"], ""),
        (["0.0.0.0:2222"], "Port"),
        (["127.0.0.1:22", "192.0.2.1:2222"], "ListenAddress"),
    ],
)
def test_a_setting_that_closes_the_callers_port_is_named(addresses: list[str], setting: str) -> None:
    assert server.closing_setting({"listenaddress": addresses}, "192.0.2.1", "22") == setting


def test_the_names_of_settings_are_read_in_any_case(monkeypatch):
    monkeypatch.setattr(server.os, "makedirs", lambda *_, **__: None)
    monkeypatch.setattr(server, "output", lambda *_: "PermitRootLogin no\nallowusers Ops\n")
    assert server.effective_settings() == {"permitrootlogin": ["no"], "allowusers": ["Ops"]}
