"""Describe failed assertions in words, because pytest shows them as Python expressions."""

import ast
from collections.abc import Mapping

OPERATOR_PHRASES: Mapping[type[ast.cmpop], str] = {
    ast.Eq: "",
    ast.NotEq: "something other than ",
    ast.Lt: "less than ",
    ast.LtE: "at most ",
    ast.Gt: "more than ",
    ast.GtE: "at least ",
}


def describe_assertion(message: str) -> str:
    """Return `found A; expected B` for a message such as `assert A == B`. Return other messages unchanged.

    >>> describe_assertion("assert set() == {'www-data'}")
    'found nothing; expected www-data'
    """
    test = parse_assertion(message)
    try:
        if isinstance(test, ast.UnaryOp) and isinstance(test.op, ast.Not):
            return f"found {format_plain_value(ast.literal_eval(test.operand))}; expected nothing"
        if isinstance(test, ast.Compare) and len(test.ops) == 1 and type(test.ops[0]) in OPERATOR_PHRASES:
            found, expected = (
                format_plain_value(ast.literal_eval(side)) for side in (test.left, test.comparators[0])
            )
            return f"found {found}; expected {OPERATOR_PHRASES[type(test.ops[0])]}{expected}"
    except (ValueError, TypeError):
        pass  # the assertion has an operand that is not a literal
    return message


def parse_assertion(message: str) -> ast.expr | None:
    """Return the asserted expression if the message begins with an assert statement, or else None."""
    for text in (message, message.split("\n", 1)[0]):
        try:
            statement = ast.parse(text).body[0]
        except (SyntaxError, ValueError, IndexError):
            continue
        return statement.test if isinstance(statement, ast.Assert) else None
    return None


def format_plain_value(value: object) -> str:
    """Return a value as plain text, without Python syntax."""
    if value is ...:  # pytest abbreviates long values
        return "other values"
    if isinstance(value, Mapping):
        return (
            ", ".join(f"{format_plain_value(key)}: {format_plain_value(item)}" for key, item in value.items())
            or "nothing"
        )
    if isinstance(value, set | frozenset):
        return ", ".join(sorted(map(format_plain_value, value))) or "nothing"
    if isinstance(value, list | tuple):
        return ", ".join(map(format_plain_value, value)) or "nothing"
    return "nothing" if value is None or value == "" else str(value)
