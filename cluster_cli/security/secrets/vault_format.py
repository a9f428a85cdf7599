"""Read and write ansible-vault's AES256 format without Ansible, because Ansible takes half a second to import.

The format is described at https://docs.ansible.com/ansible/latest/vault_guide/vault_using_encrypted_content.html
"""

import hmac
import os
from binascii import hexlify, unhexlify
from functools import lru_cache

HEADER = b"$ANSIBLE_VAULT;"
VERSION = b"1.1"
CIPHER = b"AES256"
ITERATIONS = 10000
BLOCK_BYTES, KEY_BYTES, SALT_BYTES = 16, 32, 32
LINE_LENGTH = 80


def is_encrypted(data: bytes) -> bool:
    """Return whether a text starts with the ansible-vault header."""
    return data.startswith(HEADER)


def encrypt_aes256(plaintext: bytes, key: bytes) -> bytes:
    """Return the text encrypted with a new salt, as `ansible-vault encrypt` writes it."""
    salt = os.urandom(SALT_BYTES)
    cipher_key, digest_key, counter = derive_keys(key, salt)
    padding = BLOCK_BYTES - len(plaintext) % BLOCK_BYTES  # PKCS #7 (RFC 5652, section 6.3)
    ciphertext = aes_ctr(plaintext + bytes([padding]) * padding, cipher_key, counter)
    body = hexlify(b"\n".join(map(hexlify, (salt, hmac.digest(digest_key, ciphertext, "sha256"), ciphertext))))
    lines = (body[start : start + LINE_LENGTH] for start in range(0, len(body), LINE_LENGTH))
    return b"\n".join([HEADER + VERSION + b";" + CIPHER, *lines, b""])


def decrypt_aes256(data: bytes, key: bytes) -> bytes:
    """Return the decrypted text. Raises ValueError if the key is wrong or the text is damaged."""
    header, _, body = data.partition(b"\n")
    if header.strip().split(b";")[2:3] != [CIPHER]:
        raise ValueError("unknown cipher")
    salt, digest, ciphertext = map(unhexlify, unhexlify(b"".join(body.split())).split(b"\n"))
    cipher_key, digest_key, counter = derive_keys(key, salt)
    if not hmac.compare_digest(hmac.digest(digest_key, ciphertext, "sha256"), digest):
        raise ValueError("wrong key")
    padded = aes_ctr(ciphertext, cipher_key, counter)
    return padded[: -padded[-1]]


@lru_cache(maxsize=8)  # a run reads the secrets several times, also after writing them, and this is slow by design
def derive_keys(key: bytes, salt: bytes) -> tuple[bytes, bytes, bytes]:
    """Return the key of the cipher, the key of the HMAC, and the cipher's first counter block."""
    from cryptography.hazmat.primitives.hashes import SHA256
    from cryptography.hazmat.primitives.kdf.pbkdf2 import PBKDF2HMAC

    derived = PBKDF2HMAC(SHA256(), 2 * KEY_BYTES + BLOCK_BYTES, salt, ITERATIONS).derive(key)
    return derived[:KEY_BYTES], derived[KEY_BYTES : 2 * KEY_BYTES], derived[2 * KEY_BYTES :]


def aes_ctr(data: bytes, key: bytes, counter: bytes) -> bytes:
    """Encrypt or decrypt with AES in counter mode, in which both are the same operation."""
    from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes

    cipher = Cipher(algorithms.AES(key), modes.CTR(counter)).encryptor()
    return cipher.update(data) + cipher.finalize()
