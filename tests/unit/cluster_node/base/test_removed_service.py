"""The data of a removed service returns with that service, and with no other."""

from pathlib import Path

from cluster_node.base import removed_service


def test_the_data_of_a_renamed_service_returns_with_its_old_name(tmp_path: Path) -> None:
    data, renamed = tmp_path / "data", tmp_path / "data.before-1"
    for folder, text in ((renamed, "locks"), (data, "other")):
        folder.mkdir()
        (folder / "keys").write_text(text)
    removed_service.remember(data, "locks", str(renamed))
    assert (removed_service.has_data(data, "locks"), removed_service.has_data(data, "other")) == (True, False)
    removed_service.bring_back(data, "locks")
    assert (data / "keys").read_text() == "locks"
    assert [path.read_text() for path in tmp_path.glob("data.before-*/keys")] == ["other"]
    assert not removed_service.has_data(data, "locks")
