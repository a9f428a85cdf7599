"""Locks between processes."""

from pathlib import Path

import pytest

from cluster_node.base.errors import BusyError
from cluster_node.base.locks import hold_lock


def test_an_exclusive_lock_has_one_holder(tmp_path: Path) -> None:
    path = tmp_path / "locks/copy"
    with hold_lock(path), pytest.raises(BusyError, match="locks/copy"), hold_lock(path, wait=False):
        pass
    with hold_lock(path, wait=False):
        pass


def test_a_shared_lock_blocks_only_exclusive_locks(tmp_path: Path) -> None:
    path = tmp_path / "copy"
    with hold_lock(path, shared=True):
        with hold_lock(path, shared=True, wait=False):
            pass
        with pytest.raises(BusyError), hold_lock(path, wait=False):
            pass
