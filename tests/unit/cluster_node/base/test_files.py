"""Files that are replaced atomically."""

import os
from pathlib import Path

from cluster_node.base.files import read_json, write_atomically


def test_the_mode_of_a_replaced_file_does_not_depend_on_the_umask(tmp_path: Path) -> None:
    path = tmp_path / "state.json"
    path.write_text("old")
    umask = os.umask(0o077)
    try:
        write_atomically(path, '{"a": 1}')
    finally:
        os.umask(umask)
    assert read_json(path) == {"a": 1}
    assert path.stat().st_mode & 0o777 == 0o644
    assert list(tmp_path.iterdir()) == [path]
