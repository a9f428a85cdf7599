"""Questions for COLLECT (see conftest.py) about systemd units.

On each node, a single program answers all these questions.
"""

import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Literal

from cluster_cli.base.node_programs import with_imports
from cluster_cli.base.outcome import Outcome
from cluster_cli.nodes.collect import Program

SOURCE = with_imports((Path(__file__).parent / "units_on_node.py").read_text())


@dataclass(frozen=True)
class Units:
    """A question for COLLECT about systemd units.

    Attributes:
        names: The names of the units.
        about: The kind of question. "state" prints whether each unit runs, and then whether each unit starts at
            boot, one value per line. "sandbox" prints the rating of `systemd-analyze security`, and then the users
            of the worker processes. "account" prints the user of the main process.
    """

    names: tuple[str, ...]
    about: Literal["state", "sandbox", "account"]


def state(*names: str) -> Units:
    """Return a question that checks units like `systemctl is-active` and `systemctl is-enabled`."""
    return Units(names, "state")


def account(name: str) -> Units:
    """Return a question that reads the account of a service's main process."""
    return Units((name,), "account")


def program(questions: Iterable[Units]) -> Program:
    """Return the program that runs on the node and answers all questions."""
    all_questions = list(questions)
    names = {
        about: sorted({name for question in all_questions if question.about == about for name in question.names})
        for about in ("state", "sandbox", "account")
    }
    return Program(SOURCE, (json.dumps(names),))


def outcome(question: Units, result: Outcome) -> Outcome:
    """Extract the outcome of one question from `result`, which is the outcome of the program on the node."""
    if result.rc != 0:
        return result
    by_kind: Mapping[str, Mapping[str, list[str]]] = json.loads(result.stdout)
    rows = [by_kind[question.about][name] for name in question.names]
    if question.about == "state":
        return Outcome(0, "".join(f"{value}\n" for column in zip(*rows, strict=True) for value in column), "")
    return Outcome(0, "".join(f"{line}\n" for row in rows for line in row), "")
