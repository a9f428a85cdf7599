"""`cluster down` names the data that it leaves on a node."""

import json

import pytest

from cluster_cli.collections.ansible_collections.cluster.core.plugins.action.undo import DECLARED
from cluster_cli.collections.ansible_collections.cluster.core.plugins.module_utils import remaining_data
from cluster_cli.services.caches.snapshots import STATE_FOLDER
from cluster_cli.services.coordination.engines import ENGINES


@pytest.mark.parametrize("path", [STATE_FOLDER, *(engine.data_folder for engine in ENGINES.values())])
def test_the_data_of_each_service_is_known(path):
    assert any(path.startswith(pattern) for pattern in DECLARED["data_folders"])


def test_the_configured_backup_store_is_named(monkeypatch, tmp_path):
    store, settings = tmp_path / "store[1]", tmp_path / "backup.json"
    (store / "data").mkdir(parents=True)
    settings.write_text(json.dumps({"store": str(store)}))
    monkeypatch.setattr(remaining_data, "BACKUP_SETTINGS", str(settings))
    folders = remaining_data.data_folders({})
    settings.unlink()
    lines = list(remaining_data.describe_remaining(None, {"created": []}, folders))
    assert lines[0].startswith(f"{store}: the backups are kept")
