"""The initial state of a node includes every unit whose enablement `cluster down` might have to restore."""

from ansible_collections.cluster.core.plugins.module_utils import initial_state

INSTALL = "[Install]\nWantedBy=multi-user.target\n"


def test_units_that_can_be_enabled_or_are_masked_are_found(tmp_path, monkeypatch):
    monkeypatch.setattr(initial_state, "UNIT_FOLDERS", [str(tmp_path)])
    (tmp_path / "extended.service.d").mkdir()
    for name, text in {
        "shop.service": INSTALL,
        "shop.timer": INSTALL,
        "static.service": "[Service]\n",
        "data.mount": INSTALL,
        "extended.service": "[Service]\n",
        "extended.service.d/boot.conf": INSTALL,
    }.items():
        (tmp_path / name).write_text(text)
    (tmp_path / "masked.socket").symlink_to("/dev/null")
    (tmp_path / "broken.service").symlink_to(tmp_path / "missing")
    assert initial_state.switchable_units() == ["extended.service", "masked.socket", "shop.service", "shop.timer"]
