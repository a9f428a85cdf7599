"""Each host of an inventory becomes a valid node, or is named with the reason."""

from pathlib import Path

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from cluster_cli.base.errors import ClusterError, Exit

from .conftest import Import

WEB1 = "[web]\nweb1 ansible_host=10.0.0.1\n"
LAUGHS = "x0: &a0 [a, a]\n" + "".join(f"x{i + 1}: &a{i + 1} [*a{i}, *a{i}]\n" for i in range(40))


def encrypted(text: str) -> str:
    return str(VaultLib().encrypt(text, VaultSecret(b"trial")).decode())


def test_hosts_become_valid_nodes_or_are_named(imported: Import) -> None:
    result = imported(
        "localhost ansible_connection=local\n"
        "win ansible_host=10.0.0.9 ansible_connection=winrm\n"
        "box ansible_host=127.0.0.1 ansible_port=2222\n"
        "six ansible_host=2001:db8::1\n"
        "node1 ansible_host=192.0.2.11 ip=10.0.0.11\n"
        "10.0.0.12\n"
        "Wéb_3 ansible_host=10.0.0.255 Ansible_User=ops\n"
    )
    assert result.nodes == {
        "node1": {"address": "10.0.0.11", "ssh": {"host": "192.0.2.11"}},
        "node-10-0-0-12": {"address": "10.0.0.12"},
        "web-3": {"address": "10.0.0.255"},
    }
    assert "subnet: 10.0.0.0/23" in result.text
    for name in ("localhost", "win", "box", "six"):
        assert f"{name}: left out: " in result.notes
    assert '"Wéb_3"' in result.notes
    assert "Ansible_User is not carried over" in result.notes


def test_an_invalid_topology_is_written_and_reported(imported: Import) -> None:
    with pytest.raises(ClusterError, match="was written, but is not valid"):
        imported(f"{WEB1}web2 ansible_host=10.0.0.1\n")
    assert "web2" in Path("shop/topology.yml").read_text()


def test_a_missing_key_and_a_wide_subnet_are_named(imported: Import) -> None:
    notes = imported(f"{WEB1}web2 ansible_host=10.200.0.1 ansible_private_key_file=/gone.pem\n").notes
    assert "there is no private key /gone.pem" in notes
    assert "`network.subnet` is 10.0.0.0/8" in notes


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
@pytest.mark.parametrize("text", [WEB1, "web:\n  hosts:\n    web1: {ansible_host: 10.0.0.1}\n"])
def test_a_file_that_windows_saved_is_read(imported: Import, text: str, encoding: str) -> None:
    assert imported(text.replace("\n", "\r\n").encode(encoding)).nodes == {"web1": {"address": "10.0.0.1"}}


def test_hosts_below_a_faulty_line_are_not_lost_silently(imported: Import) -> None:
    faulty = f"{WEB1}web2 10.0.0.2\nweb3 ansible_host=10.0.0.3\n"
    with pytest.raises(ClusterError, match="Ansible cannot read"):
        imported(faulty)
    Path("all").mkdir()
    Path("all/db").write_text("db1 ansible_host=10.0.0.4\n")
    Path("all/web").write_text(faulty)
    assert "all/web: Ansible cannot read all of this file" in imported(None, "all").notes


def test_vaults_are_opened_with_ansibles_password_or_named(
    imported: Import, monkeypatch: pytest.MonkeyPatch
) -> None:
    Path("group_vars/all").mkdir(parents=True)
    Path("group_vars/all/vault.yml").write_text(encrypted("ansible_user: ops\n"))
    Path("group_vars/web.yml").write_text("ansible_port: !vault |\n  " + encrypted("2222").replace("\n", "\n  "))
    result = imported(WEB1)
    assert result.nodes == {"web1": {"address": "10.0.0.1"}}
    assert "vault.yml: skipped" in result.notes
    assert "ansible_port is not carried over: it cannot be decrypted" in result.notes
    with pytest.raises(ClusterError, match="cannot be decrypted"):
        imported(encrypted(WEB1))
    Path("password").write_text("trial\n")
    monkeypatch.setenv("ANSIBLE_VAULT_PASSWORD_FILE", str(Path("password").absolute()))
    assert imported(encrypted(WEB1)).nodes["web1"]["ssh"] == {"user": "ops", "port": 2222}


TOO_LARGE = {
    "one range": "web[1:100000000]\n",
    "ranges in one name": "r[1:1000]n[1:1000]\n",
    "letters": "w" + "[a:z]" * 6,
    "a long name": "w" + "[1:1]" * 3000,
    "a range in YAML": "all:\n  hosts:\n    web[1:100000000]:\n",
    "aliases": LAUGHS,
    "nested JSON": "[" * 100_000 + "]" * 100_000,
    "nested YAML": "all: " + "[" * 500 + "]" * 500,
}


@pytest.mark.parametrize("case", TOO_LARGE)
def test_an_inventory_that_expands_to_too_much_is_refused(imported: Import, case: str) -> None:
    with pytest.raises(ClusterError, match="passes the limits") as caught:
        imported(TOO_LARGE[case])
    assert caught.value.code == Exit.USAGE


def test_variables_that_expand_to_too_much_are_refused(imported: Import) -> None:
    Path("host_vars").mkdir()
    Path("host_vars/web1.yml").write_text(f"{LAUGHS}ansible_user: *a40\n")
    with pytest.raises(ClusterError, match="passes the limits"):
        imported(WEB1)
