"""Write values as YAML on one line."""

import json
import re
from typing import Any

UNQUOTED = re.compile(r"[A-Za-z/~][A-Za-z0-9_./@+-]*|\d+(\.\d+){3}(/\d+)?|\d+(ms|s|m|h|d)")
RESERVED_WORDS = {"true", "false", "yes", "no", "on", "off", "null", "y", "n", "~"}


def format_scalar(value: Any) -> str:
    """Return a number, a boolean or a string in YAML syntax."""
    if not isinstance(value, str):
        return json.dumps(value)
    is_plain = UNQUOTED.fullmatch(value) and value.lower() not in RESERVED_WORDS
    return value if is_plain else json.dumps(value, ensure_ascii=False)


def format_flow(value: Any) -> str:
    """Return a value in YAML's flow style, on one line."""
    if isinstance(value, dict):
        return "{" + ", ".join(f"{format_scalar(key)}: {format_flow(child)}" for key, child in value.items()) + "}"
    return (
        "[" + ", ".join(map(format_flow, value)) + "]" if isinstance(value, list | tuple) else format_scalar(value)
    )
