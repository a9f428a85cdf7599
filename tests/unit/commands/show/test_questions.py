"""The user confirms a destructive command by typing a name. Consent is only asked for on a terminal."""

import os
import sys
from collections.abc import Iterator
from functools import partial
from typing import TextIO

import pytest

from cluster_cli.base.caller import Caller, Question, called_by
from cluster_cli.base.confirmation import confirm_name
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.commands.show import questions


@pytest.fixture(autouse=True)
def terminal() -> Iterator[None]:
    with called_by(Caller(ask=partial(questions.answer, may_ask_consent=True))):
        yield


@pytest.fixture
def answer(monkeypatch: pytest.MonkeyPatch) -> Iterator[TextIO]:
    """Replace standard input with a pipe, and return the pipe's write end."""
    read_fd, write_fd = os.pipe()
    with os.fdopen(read_fd) as stdin, os.fdopen(write_fd, "w") as writer:
        monkeypatch.setattr(sys, "stdin", stdin)
        yield writer


def test_without_a_terminal_only_the_error_is_printed(answer: TextIO, capsys: pytest.CaptureFixture[str]) -> None:
    """A script without --yes gets the error, but no prompt."""
    answer.close()
    with pytest.raises(ClusterError, match="nothing was done") as caught:
        confirm_name("shop", "its nodes will be lost", yes=False)
    assert caught.value.code == Exit.USAGE
    assert "--yes" in caught.value.hint
    assert capsys.readouterr() == ("", "")


def test_without_standard_input_only_the_error_is_printed(monkeypatch: pytest.MonkeyPatch) -> None:
    """The error is also raised if the caller has closed standard input, in which case `sys.stdin` is None."""
    monkeypatch.setattr(sys, "stdin", None)
    with pytest.raises(ClusterError, match="there is no terminal"):
        confirm_name("shop", "its nodes will be lost", yes=False)


def test_the_name_may_come_through_a_pipe(answer: TextIO, capsys: pytest.CaptureFixture[str]) -> None:
    """The correct name is accepted, and a wrong one is refused. No prompt is printed in either case."""
    answer.write("shop\nwrong\n")
    answer.flush()
    confirm_name("shop", "its nodes will be lost", yes=False)
    answer.close()
    with pytest.raises(ClusterError, match="nothing was done"):
        confirm_name("shop", "its nodes will be lost", yes=False)
    assert capsys.readouterr() == ("", "")


@pytest.mark.usefixtures("answer")
def test_the_prompt_is_shown_if_stdin_is_an_open_pipe(monkeypatch: pytest.MonkeyPatch) -> None:
    """A user who types into a pipe, as with `ssh host cluster down`, sees the prompt."""
    prompts = []

    def prompt(text: str, **_: object) -> str:
        prompts.append(text)
        return "shop"

    monkeypatch.setattr("click.prompt", prompt)
    confirm_name("shop", "its nodes will be lost", yes=False)
    assert prompts == ["its nodes will be lost; type shop to continue"]


def test_consent_does_not_come_through_a_pipe(answer: TextIO, capsys: pytest.CaptureFixture[str]) -> None:
    answer.write("yes\n")
    answer.flush()
    assert questions.answer(Question("consent", "Remove?", details=("web3",)), may_ask_consent=True) is None
    assert capsys.readouterr() == ("", "")
