"""Combine the questions that all test modules have for a node (see conftest.py) into few commands."""

from collections.abc import Mapping

import files
import units

from cluster_cli.base.outcome import Outcome
from cluster_cli.nodes.collect import Command

Question = Command | units.Units | files.Files
TOGETHER = {"units": units, "files": files}  # one program answers all questions of a kind


def kind_of(question: Question) -> str:
    """Return "units" or "files" for a question that a shared program answers, and "" for a plain command."""
    return {units.Units: "units", files.Files: "files"}.get(type(question), "")


def commands(questions: Mapping[str, Question]) -> dict[str, Command]:
    """Return the commands that answer all questions about a node."""
    found = {name: each for name, each in questions.items() if not kind_of(each)}
    for kind, module in TOGETHER.items():
        if same := [each for each in questions.values() if kind_of(each) == kind]:
            found[kind] = module.program(same)
    return found


def outcomes(questions: Mapping[str, Question], found: Mapping[str, Outcome]) -> dict[str, Outcome]:
    """Return the outcome of each question, taken from `found`, the outcomes of the commands."""
    return {
        name: TOGETHER[kind].outcome(each, found[kind]) if (kind := kind_of(each)) else found[name]
        for name, each in questions.items()
    }
