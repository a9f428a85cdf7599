"""Connect an operation to its caller, which receives the operation's events and answers its questions.

Operations never use the terminal. The caller passes its functions for the duration of a block:

    with called_by(Caller(listen=events.append, ask=lambda question: "web3")):
        result = remove_nodes(Removal(cluster=Path("shop"), nodes=["web3"]))

A new thread starts without a caller. `Run.emit` works in every thread.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Literal

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import Notice, OperationEvent

YES = "yes"


@dataclass(frozen=True)
class Question:
    """A question for the user.

    Attributes:
        kind: The expected answer: a typed "name", a "secret" such as a passphrase, or "consent", which is YES.
        heading: A heading for `details`.
        details: The lines that the user must see before answering.
    """

    kind: Literal["name", "secret", "consent"]
    text: str
    heading: str = ""
    details: tuple[str, ...] = ()


@dataclass(frozen=True)
class Caller:
    """The caller of an operation. By default, it ignores events and answers no question.

    Attributes:
        listen: Receives every event, in order.
        ask: Returns the answer to a question, or None if nobody can be asked.
        command: The command line as the user gave it, for the history.
    """

    listen: Callable[[OperationEvent], None] = lambda _event: None
    ask: Callable[[Question], str | None] = lambda _question: None
    command: str = ""


_CALLER: ContextVar[Caller] = ContextVar("caller")


@contextmanager
def called_by(caller: Caller) -> Iterator[None]:
    """Send the events and questions of the operations in the block to `caller`."""
    token = _CALLER.set(caller)
    try:
        yield
    finally:
        _CALLER.reset(token)


def current_caller() -> Caller:
    """Return the caller of the running operation."""
    return _CALLER.get(Caller())


def emit(event: OperationEvent) -> None:
    """Pass an event to the caller."""
    current_caller().listen(event)


def tell(*lines: str) -> None:
    """Pass messages for the user to the caller."""
    for line in lines:
        emit(Notice(line))


def ask_consent(text: str, *details: str, heading: str = "") -> bool | None:
    """Return whether the user agrees, or None if nobody can be asked."""
    answer = current_caller().ask(Question("consent", text, heading, details))
    return None if answer is None else answer == YES


def ask_secret(name: str) -> str:
    """Return a secret that the user gives. Raises ClusterError (exit 2) if nobody can be asked."""
    answer = current_caller().ask(Question("secret", name))
    if answer is None:
        raise ClusterError("nothing was done", why=f"the {name} is needed, but was not given", code=Exit.USAGE)
    return answer
