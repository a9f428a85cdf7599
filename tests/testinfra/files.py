"""Questions for COLLECT (see conftest.py) about the content and the permissions of files.

On each node, a single program answers all these questions.
"""

import json
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Literal

from cluster_cli.base.outcome import Outcome
from cluster_cli.nodes.collect import Program

SOURCE = (Path(__file__).parent / "files_on_node.py").read_text()


@dataclass(frozen=True)
class Files:
    """A question for COLLECT about files. It asks for their content, or for their mode, owner, group and path."""

    paths: tuple[str, ...]
    about: Literal["content", "access"]


def content(*paths: str) -> Files:
    """Return a question that reads the content of files, like cat(1)."""
    return Files(paths, "content")


def access(*paths: str) -> Files:
    """Return a question that reads the mode, owner, group and path of files, like stat(1)."""
    return Files(paths, "access")


def program(questions: Iterable[Files]) -> Program:
    """Return the program that runs on the node and answers all questions."""
    paths: dict[str, list[str]] = {"content": [], "access": []}
    for question in questions:
        paths[question.about] += question.paths
    return Program(SOURCE, (json.dumps(paths),))


def outcome(question: Files, result: Outcome) -> Outcome:
    """Extract the outcome of one question from `result`, which is the outcome of the program on the node."""
    if result.rc != 0:
        return result
    by_path = json.loads(result.stdout)[question.about]
    missing = [f"{path}: no such file" for path in question.paths if by_path[path] is None]
    return Outcome(int(bool(missing)), "".join(by_path[path] or "" for path in question.paths), "\n".join(missing))
