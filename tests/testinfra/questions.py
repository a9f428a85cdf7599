"""Combine the questions that all test modules have for a node (see conftest.py) into a few commands."""

from collections.abc import Mapping

import files
import units

from cluster_cli.base.outcome import Outcome
from cluster_cli.nodes.collect import Command

Question = Command | units.Units | files.Files
BATCHED_KINDS = {"units": units, "files": files}  # one program answers all questions of a kind


def kind_of(question: Question) -> str:
    """Return "units" or "files" for a question that a shared program answers, and "" for a plain command."""
    return {units.Units: "units", files.Files: "files"}.get(type(question), "")


def commands(questions: Mapping[str, Question]) -> dict[str, Command]:
    """Return the commands that answer all questions about a node."""
    by_name = {name: question for name, question in questions.items() if not kind_of(question)}
    for kind, module in BATCHED_KINDS.items():
        if batch := [question for question in questions.values() if kind_of(question) == kind]:
            by_name[kind] = module.program(batch)
    return by_name


def outcomes(questions: Mapping[str, Question], results: Mapping[str, Outcome]) -> dict[str, Outcome]:
    """Extract the outcome of each question from `results`, which holds the outcomes of the commands."""
    return {
        name: BATCHED_KINDS[kind].outcome(question, results[kind])
        if (kind := kind_of(question))
        else results[name]
        for name, question in questions.items()
    }
