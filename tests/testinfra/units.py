"""Questions about the state of systemd units, answered for all units of a node together."""

import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Literal

from cluster_cli.base.outcome import Outcome
from cluster_cli.nodes import systemd
from cluster_cli.nodes.collect import Program
from cluster_cli.nodes.sessions import importing

SOURCE = importing(systemd, (Path(__file__).parent / "units_on_node.py").read_text())


@dataclass(frozen=True)
class Units:
    """A question for COLLECT about systemd units.

    Attributes:
        names: The names of the units.
        about: What is asked. "state" gives a line for each unit that says whether it runs, and then one for each
            that says whether it starts at boot. "sandbox" gives the rating of `systemd-analyze security`, and then
            the users of the worker processes. "account" gives the user of the main process.
    """

    names: tuple[str, ...]
    about: Literal["state", "sandbox", "account"]


def state(*names: str) -> Units:
    """Return the question whether units run (`systemctl is-active`) and start at boot (`systemctl is-enabled`)."""
    return Units(names, "state")


def account(name: str) -> Units:
    """Return the question for the account of a service's main process."""
    return Units((name,), "account")


def program(questions: Iterable[Units]) -> Program:
    """Return the program for the node that answers all questions."""
    found = list(questions)
    names = {
        about: sorted({name for each in found if each.about == about for name in each.names})
        for about in ("state", "sandbox", "account")
    }
    return Program(SOURCE, (json.dumps(names),))


def outcome(question: Units, answer: Outcome) -> Outcome:
    """Return the outcome of one question, taken from `answer`, the outcome of the program on the node."""
    if answer.rc != 0:
        return answer
    known: Mapping[str, Mapping[str, list[str]]] = json.loads(answer.stdout)
    rows = [known[question.about][name] for name in question.names]
    if question.about == "state":
        return Outcome(0, "".join(f"{value}\n" for column in zip(*rows, strict=True) for value in column), "")
    return Outcome(0, "".join(f"{line}\n" for row in rows for line in row), "")
