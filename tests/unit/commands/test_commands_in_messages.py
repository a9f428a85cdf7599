"""Commands that messages suggest exist with their options, and do not pass a node where a cluster is expected."""

import ast
import re
from collections.abc import Iterator

import click
import pytest

from cluster_cli.commands.main import cluster
from cluster_cli.commands.verbs import VERBS
from tests.paths import ROOT
from tests.unit.docs.test_docs import complaints, words_of

CALL = re.compile(rf"\bcluster ((?:{'|'.join(VERBS)})\b[^;,`)\n]*)")
NODES = {"NODE", "NAME"}  # how values of variables such as `node` are written below
SOURCES = [path for folder in ("cluster_cli", "cluster_node") for path in sorted((ROOT / folder).rglob("*.py"))]


def texts(source: str) -> Iterator[str]:
    """Yield the texts of a source file, with the name of a variable instead of its value."""
    nodes = list(ast.walk(ast.parse(source))) if CALL.search(source) else []
    for each in nodes:
        if isinstance(each, ast.Constant) and isinstance(each.value, str):
            yield each.value
        elif isinstance(each, ast.JoinedStr):
            yield "".join(
                str(part.value) if isinstance(part, ast.Constant) else value(part) for part in each.values
            )


def value(part: ast.expr) -> str:
    """Return the last name in the expression of a value, in capitals."""
    return re.findall(r"\w+", ast.unparse(part))[-1].upper()


def problems(*texts: str) -> Iterator[str]:
    """Yield the problems of the commands in these texts."""
    for call in sorted({call for text in texts for call in CALL.findall(text)}):
        yield from (f"cluster {call}: {problem}" for problem in complaints(call))
        verb, *words = words_of(call)
        command = cluster.get_command(click.Context(cluster), verb)
        takes_cluster = command and any(
            each.name == "cluster" for each in command.params if isinstance(each, click.Argument)
        )
        if takes_cluster and words and words[0] in NODES:
            yield f"cluster {call}: {words[0]} would be the cluster"


def test_commands_in_messages_can_be_run() -> None:
    assert list(problems(*(text for path in SOURCES for text in texts(path.read_text(encoding="utf-8"))))) == []


@pytest.mark.parametrize("text", ["see: cluster logs NODE", "then: cluster restore main --too scratch"])
def test_wrong_commands_are_found(text: str) -> None:
    assert len(list(problems(text))) == 1
