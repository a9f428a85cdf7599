"""Encrypted variables of playbooks stay secret. A playbook variable must not have the name of a role variable."""

from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.paths import ClusterPaths
from cluster_cli.render.load import load
from cluster_cli.security.secrets.playbook_secrets import (
    refuse_files_with_old_key,
    refuse_role_variables,
    vault_values_by_file,
)
from cluster_cli.security.secrets.vault import VaultKey, encrypt

TOPOLOGY = "name: shop\nprovider: podman\nnodes: {a: {}}\nplaybooks: {app: {file: app.yml}}\n"


@pytest.fixture
def shop(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("XDG_CONFIG_HOME", str(tmp_path / "config"))
    (tmp_path / "group_vars/all").mkdir(parents=True)
    (tmp_path / "topology.yml").write_text(TOPOLOGY)
    (tmp_path / "app.yml").write_text("- hosts: all\n")
    return tmp_path


def paths(shop: Path) -> ClusterPaths:
    return ClusterPaths(shop / "topology.yml", "shop")


def test_encrypted_values_are_found_in_whole_files_and_inline(shop: Path) -> None:
    key, topology = VaultKey.for_cluster("shop").read_or_create(), load(shop / "topology.yml")
    inline = encrypt(b"inline-token", key).decode().replace("\n", "\n    ")
    (shop / "group_vars/all/vault.yml").write_bytes(encrypt(b"token: whole-file\nlist: [{key: nested}]\n", key))
    (shop / "group_vars/all/main.yml").write_text(f"app_key: !vault |\n    {inline}\napp_port: 80\n")
    texts = vault_values_by_file(topology, paths(shop))
    assert texts == {"vault.yml": ("whole-file", "nested"), "main.yml": ("inline-token",)}
    refuse_role_variables(topology, paths(shop))
    with pytest.raises(ClusterError, match="encrypted with the same key"):
        refuse_files_with_old_key(topology, paths(shop))


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_an_inline_value_ends_before_the_next_indented_key(shop: Path, newline: str) -> None:
    inline = (
        encrypt(b"token", VaultKey.for_cluster("shop").read_or_create()).decode().strip().replace("\n", "\n    ")
    )
    text = f"app:\n  key: !vault |\n    {inline}\n  added: 80\n"
    (shop / "group_vars/all/main.yml").write_bytes(text.replace("\n", newline).encode())
    assert vault_values_by_file(load(shop / "topology.yml"), paths(shop)) == {"main.yml": ("token",)}


def test_another_key_is_refused(shop: Path) -> None:
    VaultKey.for_cluster("shop").read_or_create()
    (shop / "group_vars/all/vault.yml").write_bytes(encrypt(b"token: x\n", b"another key"))
    with pytest.raises(ClusterError, match="cannot be decrypted") as raised:
        vault_values_by_file(load(shop / "topology.yml"), paths(shop))
    assert "ansible-vault rekey" in raised.value.hint


@pytest.mark.parametrize("encrypted", [False, True])
def test_variables_of_roles_are_refused(shop: Path, encrypted: bool) -> None:
    content = b"app_port: 80\nweb_sites: []\n"
    key = VaultKey.for_cluster("shop").read_or_create()
    (shop / "group_vars/all/main.yml").write_bytes(encrypt(content, key) if encrypted else content)
    with pytest.raises(ClusterError, match="web_sites is a variable of the role web"):
        refuse_role_variables(load(shop / "topology.yml"), paths(shop))


def test_values_of_files_with_the_same_name_are_all_masked(shop: Path) -> None:
    key = VaultKey.for_cluster("shop").read_or_create()
    for group in ("all", "web"):
        (shop / "group_vars" / group).mkdir(exist_ok=True)
        (shop / "group_vars" / group / "vault.yml").write_bytes(encrypt(f"token: of-{group}\n".encode(), key))
    assert sorted(vault_values_by_file(load(shop / "topology.yml"), paths(shop))["vault.yml"]) == [
        "of-all",
        "of-web",
    ]
