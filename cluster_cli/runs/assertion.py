"""Describe failed assertions in words, because pytest shows them as Python expressions."""

import ast
from collections.abc import Mapping

WORDS: Mapping[type[ast.cmpop], str] = {
    ast.Eq: "",
    ast.NotEq: "something other than ",
    ast.Lt: "less than ",
    ast.LtE: "at most ",
    ast.Gt: "more than ",
    ast.GtE: "at least ",
}


def in_words(message: str) -> str:
    """Return `found A; expected B` for a message such as `assert A == B`; any other message as it is.

    >>> in_words("assert set() == {'www-data'}")
    'found nothing; expected www-data'
    """
    test = asserted(message)
    try:
        if isinstance(test, ast.UnaryOp) and isinstance(test.op, ast.Not):
            return f"found {plain_value(ast.literal_eval(test.operand))}; expected nothing"
        if isinstance(test, ast.Compare) and len(test.ops) == 1 and type(test.ops[0]) in WORDS:
            found, expected = (plain_value(ast.literal_eval(side)) for side in (test.left, test.comparators[0]))
            return f"found {found}; expected {WORDS[type(test.ops[0])]}{expected}"
    except (ValueError, TypeError):
        pass  # the assertion has an operand that is not a literal
    return message


def asserted(message: str) -> ast.expr | None:
    """Return the expression of the assertion with which a message begins; None for anything else."""
    for text in (message, message.split("\n", 1)[0]):
        try:
            statement = ast.parse(text).body[0]
        except (SyntaxError, ValueError, IndexError):
            continue
        return statement.test if isinstance(statement, ast.Assert) else None
    return None


def plain_value(value: object) -> str:
    """Return a value as plain text, without Python syntax."""
    if isinstance(value, Mapping):
        return ", ".join(f"{plain_value(key)}: {plain_value(each)}" for key, each in value.items()) or "nothing"
    if isinstance(value, set | frozenset):
        return ", ".join(sorted(map(plain_value, value))) or "nothing"
    if isinstance(value, list | tuple):
        return ", ".join(map(plain_value, value)) or "nothing"
    return "nothing" if value is None or value == "" else str(value)
