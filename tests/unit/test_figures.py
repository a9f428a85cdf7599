"""Figures are printed, and collected in a file on request."""

import json
from pathlib import Path

import pytest

from tests.figures import FILE_VARIABLE, report


def test_figures_are_printed_and_appended(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv(FILE_VARIABLE, str(tmp_path / "figures"))
    report("failover", 1.23456, "s", aim=1)
    report("copy", 20, "s")
    assert capsys.readouterr().out == "failover: 1.235 s (aim: at most 1)\ncopy: 20 s\n"
    assert [json.loads(line) for line in (tmp_path / "figures").read_text().splitlines()] == [
        {"name": "failover", "value": 1.235, "unit": "s", "aim": 1},
        {"name": "copy", "value": 20, "unit": "s", "aim": None},
    ]
