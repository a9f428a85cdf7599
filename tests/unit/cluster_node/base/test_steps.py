"""A program runs the step that its first argument names, and prints the result."""

import sys

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.base.steps import run_step


class ServerError(Exception):
    """An error that a database client raises."""


def refuse() -> None:
    raise RefusedError("no majority")


def fail() -> None:
    raise ServerError(1045, "access denied")


STEPS = {"say": lambda *words: list(words), "rest": lambda: None, "refuse": refuse, "fail": fail}


def run(monkeypatch: pytest.MonkeyPatch, *args: str) -> None:
    monkeypatch.setattr(sys, "argv", ["program", *args])
    run_step("usage", STEPS, ServerError)


def test_the_result_is_json(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    for args in (("say",), ("say", "a", "b"), ("rest",)):
        run(monkeypatch, *args)
    assert capsys.readouterr().out == '[]\n["a", "b"]\n{}\n'


@pytest.mark.parametrize(
    ("words", "reason"),
    [
        ((), "usage"),
        (("other",), "usage"),
        (("refuse",), "no majority"),
        (("fail",), "the database server reported: access denied"),
    ],
)
def test_a_failure_exits_with_its_reason(
    monkeypatch: pytest.MonkeyPatch, words: tuple[str, ...], reason: str
) -> None:
    with pytest.raises(SystemExit, match=f"^{reason}$"):
        run(monkeypatch, *words)
