"""A standby whose files are in the test's temporary directory."""

from pathlib import Path

import pytest

from cluster_node.standby import settings


@pytest.fixture(autouse=True)
def home(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Path:
    """Return the directory of the database `main`."""
    monkeypatch.setattr(settings, "COPIES_FOLDER", str(tmp_path))
    monkeypatch.setattr(settings, "RUN", str(tmp_path))
    (tmp_path / "main").mkdir()
    return tmp_path / "main"
