"""Find characters that break YAML, such as curly quotes in text that was pasted from a web page or a chat."""

import re
import unicodedata
from collections.abc import Iterable

from cluster_cli.topology.problems import Problem
from cluster_cli.topology.syntax import Position

# Quoted text and comments, in which any character is valid.
QUOTED = re.compile(r"\"(\\.|[^\"\\])*\"|'[^']*'|(?:(?<=\s)|^)#.*")
LINE_END = re.compile(r"\r\n?|\n")
CODE_FENCE = re.compile(r"[ \t]*(```|~~~)")
SPACES = "\u00a0\u1680\u2000-\u200a\u202f\u205f\u3000"
INVISIBLE = "\u00ad\u200b-\u200f\u2060"
QUOTES = "\u00ab\u00bb\u2018-\u201f"
DASHES = "\u2010-\u2015\u2212"
FULL_WIDTH = "\uff0c\uff1a\uff3b\uff3d\uff5b\uff5d"
HINTS = (
    (SPACES, "replace it with a space"),
    (INVISIBLE, "remove it"),
    (QUOTES, "write a straight quote"),
    (DASHES, 'write "-"'),
    (FULL_WIDTH, "write the ASCII character"),
)
INVALID = re.compile(f"[{''.join(letters for letters, _ in HINTS)}]")


def first_invalid_character(line: str) -> tuple[int, Problem | None]:
    """Return (column, problem) for the first invalid character of a line.

    Quoted text and comments are skipped. If the line has no invalid character, the result is (0, None).
    """
    if fence := CODE_FENCE.match(line):
        message = "a Markdown code fence does not belong in this file"
        return fence.start(1) + 1, Problem((), message, "remove this line")
    character = INVALID.search(QUOTED.sub(lambda match: "x" * len(match[0]), line))
    if character is None:
        return 0, None
    name = unicodedata.name(character[0]).lower()
    hint = next(hint for characters, hint in HINTS if re.match(f"[{characters}]", character[0]))
    return character.start() + 1, Problem((), f"a {name} (U+{ord(character[0]):04X}) is not allowed here", hint)


def invalid_characters(text: str, error_lines: Iterable[int]) -> list[tuple[Position, Problem]]:
    """Return a problem for each line of `text` that has an invalid character.

    The characters are reported only if they might explain an error that was already found. `error_lines` holds the
    line numbers of those errors. If none of these lines has an invalid character, the result is empty.
    """
    problems = {
        number: (Position(number, column), problem)
        for number, line in enumerate(LINE_END.split(text.removeprefix("\ufeff")), 1)
        for column, problem in [first_invalid_character(line)]
        if problem
    }
    return list(problems.values()) if problems.keys() & set(error_lines) else []
