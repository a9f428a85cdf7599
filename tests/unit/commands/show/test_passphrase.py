"""A passphrase from a file equals the one that the user types."""

from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.commands.show.passphrase import passphrase
from cluster_cli.security.certificates import offline_root
from cluster_cli.security.secrets.vault import encrypt

WORDS = "correct horse battery"


def test_a_byte_order_mark_is_not_part_of_the_passphrase(tmp_path: Path) -> None:
    (file := tmp_path / "words").write_text(f"{WORDS}\r\n", encoding="utf-8-sig")
    assert passphrase(file, confirm=True) == WORDS


def test_a_key_that_was_encrypted_with_the_mark_is_still_read(tmp_path: Path) -> None:
    (file := tmp_path / "root").write_bytes(encrypt(b"key", WORDS.encode("utf-8-sig")))
    assert offline_root.read(file, WORDS) == "key"


def test_another_encoding_is_refused(tmp_path: Path) -> None:
    (file := tmp_path / "words").write_text(WORDS, encoding="utf-16")
    with pytest.raises(ClusterError, match="not UTF-8"):
        passphrase(file, confirm=True)
