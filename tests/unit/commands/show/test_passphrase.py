"""A passphrase from a file is treated like the same passphrase typed by the user."""

from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.commands.show.passphrase import read_passphrase
from cluster_cli.security.certificates import offline_root
from cluster_cli.security.secrets.vault import encrypt

PASSPHRASE = "correct horse battery"


def test_a_byte_order_mark_is_not_part_of_the_passphrase(tmp_path: Path) -> None:
    (file := tmp_path / "words").write_text(f"{PASSPHRASE}\r\n", encoding="utf-8-sig")
    assert read_passphrase(file, confirm=True) == PASSPHRASE


def test_a_key_encrypted_with_a_byte_order_mark_can_still_be_read(tmp_path: Path) -> None:
    (file := tmp_path / "root").write_bytes(encrypt(b"key", PASSPHRASE.encode("utf-8-sig")))
    assert offline_root.read_key_file(file, PASSPHRASE) == "key"


def test_another_encoding_is_refused(tmp_path: Path) -> None:
    (file := tmp_path / "words").write_text(PASSPHRASE, encoding="utf-16")
    with pytest.raises(ClusterError, match="not UTF-8"):
        read_passphrase(file, confirm=True)
