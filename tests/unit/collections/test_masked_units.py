"""masked_units calls systemctl only for units that are not yet masked and stopped."""

import os

from cluster_cli.collections.ansible_collections.cluster.core.plugins.modules import masked_units

NAMES = ["a.socket", "b.service"]


def test_only_needed_calls_are_made(unit, tmp_path, monkeypatch):
    monkeypatch.setattr(masked_units, "FOLDER", str(tmp_path))
    (tmp_path / "a.socket").symlink_to(os.devnull)
    assert masked_units.needed_calls(None, NAMES) == [["mask", "b.service"], ["stop", *NAMES]]
    (tmp_path / "b.service").symlink_to(os.devnull)
    unit["ActiveState"] = "inactive"
    assert masked_units.needed_calls(None, NAMES) == []
