"""Texts from ansible-vault can be decrypted without Ansible."""

import pytest

from cluster_cli.security.secrets.vault import encrypt
from cluster_cli.security.secrets.vault_format import decrypt_aes256, is_encrypted


@pytest.mark.parametrize("plain", [b"", b"a: 1\n", b"x" * 16, "pässword\n".encode() * 1000])
def test_a_text_of_ansible_vault_is_decrypted(plain: bytes) -> None:
    encrypted = encrypt(plain, b"key")
    assert is_encrypted(encrypted)
    assert decrypt_aes256(encrypted, b"key") == plain


def test_a_wrong_key_and_a_damaged_text_are_refused() -> None:
    encrypted = encrypt(b"a: 1\n", b"key")
    for text, key in (
        (encrypted, b"other"),
        (encrypted[:-20], b"key"),
        (encrypted.replace(b"AES256", b"AES"), b"key"),
    ):
        with pytest.raises(ValueError):  # noqa: PT011  # users never see the error's text
            decrypt_aes256(text, key)
