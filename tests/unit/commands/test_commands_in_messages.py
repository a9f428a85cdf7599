"""Commands that messages suggest must be valid.

They must use only existing subcommands and options, and must not have a node's name as the CLUSTER argument.
"""

import ast
import re
from collections.abc import Iterator

import click
import pytest

from cluster_cli.commands.main import cluster
from cluster_cli.commands.verbs import VERBS
from tests.paths import ROOT
from tests.unit.docs.test_docs import split_command, usage_errors

CALL = re.compile(rf"\bcluster ((?:{'|'.join(VERBS)})\b[^;,`)\n]*)")
NODE_PLACEHOLDERS = {"NODE", "NAME"}  # the placeholders that stand for variables such as `node` in f-strings
SOURCES = [path for folder in ("cluster_cli", "cluster_node") for path in sorted((ROOT / folder).rglob("*.py"))]


def string_literals(source: str) -> Iterator[str]:
    """Yield the string literals of a source file. In f-strings, each expression is replaced by a placeholder."""
    nodes = list(ast.walk(ast.parse(source))) if CALL.search(source) else []
    for node in nodes:
        if isinstance(node, ast.Constant) and isinstance(node.value, str):
            yield node.value
        elif isinstance(node, ast.JoinedStr):
            yield "".join(
                str(part.value) if isinstance(part, ast.Constant) else placeholder(part) for part in node.values
            )


def placeholder(part: ast.expr) -> str:
    """Return the placeholder for an f-string expression: its last identifier, in upper case."""
    return re.findall(r"\w+", ast.unparse(part))[-1].upper()


def problems(*texts: str) -> Iterator[str]:
    """Yield the problems of the commands in these texts."""
    for call in sorted({call for text in texts for call in CALL.findall(text)}):
        yield from (f"cluster {call}: {problem}" for problem in usage_errors(call))
        verb, *args = split_command(call)
        command = cluster.get_command(click.Context(cluster), verb)
        takes_cluster = command and any(
            param.name == "cluster" for param in command.params if isinstance(param, click.Argument)
        )
        if takes_cluster and args and args[0] in NODE_PLACEHOLDERS:
            yield f"cluster {call}: {args[0]} would be the cluster"


def test_commands_in_messages_can_be_run() -> None:
    assert (
        list(problems(*(text for path in SOURCES for text in string_literals(path.read_text(encoding="utf-8")))))
        == []
    )


@pytest.mark.parametrize("text", ["see: cluster logs NODE", "then: cluster restore main --too scratch"])
def test_wrong_commands_are_found(text: str) -> None:
    assert len(list(problems(text))) == 1
