"""What the SSH server of a machine does today, and must go on doing."""

import pwd
import subprocess
from pathlib import Path

import jinja2
import pytest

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

    template = jinja2.Template((ROOT / "roles/ssh_trust/templates/sshd_config.j2").read_text(), trim_blocks=True)
    variables = {"__ssh_trust_server": {"jump_accounts": ["daemon"]}, "__ssh_trust_node": {}}
    text = template.render(variables, ssh_trust_allow_tcp_forwarding="no", ssh_trust_max_auth_tries=3)
    (folder / "00-cluster.conf").write_text(text)
    sockets = ""
    assert server.jump_accounts([]) == ["daemon"], "a run without the jump host must not lock its user out"
