"""Texts in the format of ansible-vault can be read and written without Ansible."""

from binascii import unhexlify

import pytest
from ansible.parsing.vault import VaultLib, VaultSecret

from cluster_cli.security.secrets.vault import encrypt
from cluster_cli.security.secrets.vault_format import decrypt_aes256, is_encrypted

PLAINTEXTS = [b"", b"a: 1\n", b"x" * 16, "pässword\n".encode() * 1000]


def salt_of(encrypted: bytes) -> bytes:
    return unhexlify(unhexlify(b"".join(encrypted.split()[1:])).split()[0])


@pytest.mark.parametrize("plain", PLAINTEXTS, ids=len)
def test_a_text_of_ansible_vault_is_decrypted(plain: bytes) -> None:
    encrypted = VaultLib().encrypt(plain, VaultSecret(b"key"))
    assert is_encrypted(encrypted)
    assert decrypt_aes256(encrypted, b"key") == plain


@pytest.mark.parametrize("plain", PLAINTEXTS, ids=len)
def test_ansible_vault_writes_the_same_text_with_the_same_salt(plain: bytes) -> None:
    encrypted = encrypt(plain, b"key")
    assert encrypted == VaultLib().encrypt(plain, VaultSecret(b"key"), salt=salt_of(encrypted))


def test_each_text_gets_a_new_salt() -> None:
    first, second = (salt_of(encrypt(b"a: 1\n", b"key")) for _ in range(2))
    assert first != second
    assert len(first) == 32


def test_a_wrong_key_and_a_damaged_text_are_refused() -> None:
    encrypted = encrypt(b"a: 1\n", b"key")
    for text, key in (
        (encrypted, b"other"),
        (encrypted[:-20], b"key"),
        (encrypted.replace(b"AES256", b"AES"), b"key"),
    ):
        with pytest.raises(ValueError):  # noqa: PT011  # users never see the error's text
            decrypt_aes256(text, key)
