"""Commands of a cluster with runners."""

import json
from pathlib import Path

import pytest

from cluster_cli.commands.main import main

TOPOLOGY = """name: shop
network: {subnet: 10.0.0.0/24}
ssh: {key: key}
nodes: {web1: {address: 10.0.0.11}}
runners: {run1: {address: 127.0.0.1}}
"""


def test_an_option_that_reads_a_local_file_is_refused(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (tmp_path / "topology.yml").write_text(TOPOLOGY)
    (tmp_path / "key").touch()
    with pytest.raises(SystemExit, match="2"):
        main(["up", str(tmp_path), "--recovery-sheet", str(tmp_path / "key"), "-o", "json"])
    assert (
        json.loads(capsys.readouterr().out)["error"]["what"] == "--recovery-sheet does not work through a runner"
    )
