"""Decrypt ansible-vault's AES256 format without Ansible, because Ansible takes half a second to import.

The format is described at https://docs.ansible.com/ansible/latest/vault_guide/vault_using_encrypted_content.html
"""

import hashlib
import hmac
from binascii import unhexlify
from functools import lru_cache

HEADER = b"$ANSIBLE_VAULT;"
CIPHER = b"AES256"
ITERATIONS = 10000
BLOCK_BYTES = 16


def is_encrypted(data: bytes) -> bool:
    """Return whether a text starts with the ansible-vault header."""
    return data.startswith(HEADER)


@lru_cache(maxsize=2)  # a run reads the secrets several times, and key derivation is slow by design
def decrypt_aes256(data: bytes, key: bytes) -> bytes:
    """Return the decrypted text. Raises ValueError if the key is wrong or the text is damaged."""
    from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes

    header, _, body = data.partition(b"\n")
    if header.strip().split(b";")[2:3] != [CIPHER]:
        raise ValueError("unknown cipher")
    salt, digest, ciphertext = map(unhexlify, unhexlify(b"".join(body.split())).split(b"\n"))
    derived = hashlib.pbkdf2_hmac("sha256", key, salt, ITERATIONS, 64 + BLOCK_BYTES)
    if not hmac.compare_digest(hmac.digest(derived[32:64], ciphertext, "sha256"), digest):
        raise ValueError("wrong key")
    decryptor = Cipher(algorithms.AES(derived[:32]), modes.CTR(derived[64:])).decryptor()
    padded = decryptor.update(ciphertext) + decryptor.finalize()
    return padded[: -padded[-1]]  # remove the PKCS #7 padding (RFC 5652, section 6.3)
