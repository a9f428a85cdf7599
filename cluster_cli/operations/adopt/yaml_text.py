"""Write a topology as YAML. A comment after each value names the configuration line that the value came from."""

import json
import re
from collections.abc import Iterator, Mapping
from typing import Any

from cluster_cli.operations.adopt.source import From, plain

WIDTH = 110
UNQUOTED = re.compile(r"[A-Za-z/~][A-Za-z0-9_./@+-]*|\d+(\.\d+){3}(/\d+)?|\d+(ms|s|m|h|d)")
WORDS = {"true", "false", "yes", "no", "on", "off", "null", "y", "n", "~"}


def text(document: Mapping[str, Any]) -> str:
    """Return a topology as YAML."""
    return "\n".join(line for key, value in document.items() for line in entry(key, value, "")) + "\n"


def scalar(value: Any) -> str:
    """Return a number, a boolean or a string in YAML syntax."""
    if not isinstance(value, str):
        return json.dumps(value)
    is_plain = UNQUOTED.fullmatch(value) and value.lower() not in WORDS
    return value if is_plain else json.dumps(value, ensure_ascii=False)


def flow(value: Any) -> str:
    """Return a value in YAML's flow style, on one line."""
    if isinstance(value, dict):
        return "{" + ", ".join(f"{scalar(key)}: {flow(each)}" for key, each in value.items()) + "}"
    return "[" + ", ".join(map(flow, value)) + "]" if isinstance(value, list | tuple) else scalar(value)


def has_comment(value: Any) -> bool:
    """Return whether any part of a value has a comment or spans several lines."""
    if isinstance(value, dict):
        return any(map(has_comment, value.values()))
    return (
        any(map(has_comment, value)) if isinstance(value, list) else isinstance(value, From) or "\n" in str(value)
    )


def entry(key: str, value: Any, indent: str, dash: str = "") -> Iterator[str]:
    """Yield the lines of a key with its value. `dash` is "- " for the first key of a list item."""
    comment = f" # {value.source}" if isinstance(value, From) else ""
    value = value.value if isinstance(value, From) else value
    start = f"{indent}{dash}{scalar(key)}:"
    inner = indent + " " * len(dash) + "  "
    short = f"{start} {flow(plain(value))}{comment}"
    if isinstance(value, str) and "\n" in value:
        size = "2" if value.startswith((" ", "\n")) else ""  # otherwise, the first line sets the indentation
        yield f"{start} |{size}{'' if value.endswith(chr(10)) else '-'}{comment}"
        yield from (f"{inner}{line}" if line else "" for line in value.splitlines())
    elif isinstance(value, str) or (not has_comment(value) and len(short) <= WIDTH):
        yield short
    elif isinstance(value, dict):
        yield start + comment
        for name, each in value.items():
            yield from entry(name, each, inner)
    else:
        yield start + comment
        for each in value:
            yield from item(each, inner)


def item(value: Any, indent: str) -> Iterator[str]:
    """Yield the lines of an item of a list."""
    if not isinstance(value, dict) or not has_comment(value):
        comment = f" # {value.source}" if isinstance(value, From) else ""
        yield f"{indent}- {flow(plain(value))}{comment}"
        return
    for number, (name, each) in enumerate(value.items()):
        yield from entry(name, each, indent if number == 0 else indent + "  ", "- " if number == 0 else "")
