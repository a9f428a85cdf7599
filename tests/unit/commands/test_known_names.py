"""The name of a cluster that `cluster list` shows stands for its topology file, in any directory."""

from pathlib import Path

import pytest

from cluster_cli.base.events import RunSummary
from cluster_cli.commands.main import main
from cluster_cli.operations.backups import lost_cluster
from cluster_cli.runs.history import chain

TOPOLOGY = "name: {}\nnetwork: {{subnet: 10.0.0.0/24}}\nnodes: {{{}: {{address: 10.0.0.1}}}}\n"


@pytest.fixture
def known(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    (state := tmp_path / "state/cluster/shop").mkdir(parents=True)
    (file := tmp_path / "production.yml").write_text(TOPOLOGY.format("shop", "known1"))
    chain.append_record(chain.history_path(state), "started", {"run": "1", "topology": str(file)})
    (tmp_path / "elsewhere").mkdir()
    monkeypatch.chdir(tmp_path / "elsewhere")
    return file


def run(capsys: pytest.CaptureFixture[str], *args: str) -> tuple[object, str]:
    with pytest.raises(SystemExit) as exited:
        main(list(args))
    return exited.value.code, "".join(capsys.readouterr())


def test_a_known_name_is_accepted_wherever_a_path_is(
    known: Path, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    for args in (["shop"], ["-C", "shop"], ["shop", "-C", str(known)]):
        assert "known1" in run(capsys, "graph", *args)[1]
    assert run(capsys, "secrets", "-C", "shop")[0] == 0
    monkeypatch.setenv("CLUSTER_TOPOLOGY", "shop")
    assert "known1" in run(capsys, "graph")[1]


@pytest.mark.usefixtures("known")
def test_a_directory_of_that_name_wins(capsys: pytest.CaptureFixture[str]) -> None:
    Path("shop").mkdir()
    assert run(capsys, "graph", "shop")[0] == 2
    Path("shop/topology.yml").write_text(TOPOLOGY.format("shop", "local1"))
    assert "local1" in run(capsys, "graph", "shop")[1]


def test_a_name_never_stands_for_another_cluster(known: Path, capsys: pytest.CaptureFixture[str]) -> None:
    known.write_text(TOPOLOGY.format("office", "known1"))
    code, text = run(capsys, "graph", "shop")
    assert (code, "now describes the cluster office" in text) == (2, True)


@pytest.mark.parametrize("args", [["shop"], ["-C", "shop"]])
def test_a_lost_cluster_is_rebuilt_in_a_new_directory(
    args: list[str], known: Path, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    known.unlink()
    summaries = {Path("shop"): RunSummary("shop", 0, (), (), (), (), {"report": ""})}
    monkeypatch.setattr(lost_cluster, "rebuild_cluster", lambda cluster, _: summaries[cluster])
    assert run(capsys, "up", *args, "--restore-from", "/mnt/store")[0] == 0


def test_a_missing_file_is_named(known: Path, capsys: pytest.CaptureFixture[str]) -> None:
    known.unlink()
    code, text = run(capsys, "graph", "shop")
    assert (code, str(known) in text) == (2, True)
