"""Write a topology as YAML. A comment after each value names the configuration line that the value came from."""

from collections.abc import Iterator, Mapping
from typing import Any

from cluster_cli.base.yaml_flow import format_flow, format_scalar
from cluster_cli.operations.adopt.source import Sourced, strip_sources

WIDTH = 110


def to_yaml(document: Mapping[str, Any]) -> str:
    """Return a topology as YAML."""
    return "\n".join(line for key, value in document.items() for line in entry_lines(key, value, "")) + "\n"


def has_comment(value: Any) -> bool:
    """Return whether any part of a value has a comment or spans several lines."""
    if isinstance(value, dict):
        return any(map(has_comment, value.values()))
    return (
        any(map(has_comment, value))
        if isinstance(value, list)
        else isinstance(value, Sourced) or "\n" in str(value)
    )


def entry_lines(key: str, value: Any, indent: str, dash: str = "") -> Iterator[str]:
    """Yield the lines of a key with its value. `dash` is "- " for the first key of a list item."""
    comment = f" # {value.source}" if isinstance(value, Sourced) else ""
    value = value.value if isinstance(value, Sourced) else value
    start = f"{indent}{dash}{format_scalar(key)}:"
    child_indent = indent + " " * len(dash) + "  "
    one_line = f"{start} {format_flow(strip_sources(value))}{comment}"
    if isinstance(value, str) and "\n" in value:
        # YAML infers the indentation from the first line, so leading white space needs an explicit indicator.
        indent_indicator = "2" if value.startswith((" ", "\n")) else ""
        yield f"{start} |{indent_indicator}{'' if value.endswith(chr(10)) else '-'}{comment}"
        yield from (f"{child_indent}{line}" if line else "" for line in value.splitlines())
    elif isinstance(value, str) or (not has_comment(value) and len(one_line) <= WIDTH):
        yield one_line
    elif isinstance(value, dict):
        yield start + comment
        for name, child in value.items():
            yield from entry_lines(name, child, child_indent)
    else:
        yield start + comment
        for child in value:
            yield from item_lines(child, child_indent)


def item_lines(value: Any, indent: str) -> Iterator[str]:
    """Yield the lines of a list item."""
    if not isinstance(value, dict) or not has_comment(value):
        comment = f" # {value.source}" if isinstance(value, Sourced) else ""
        yield f"{indent}- {format_flow(strip_sources(value))}{comment}"
        return
    for index, (name, child) in enumerate(value.items()):
        yield from entry_lines(name, child, indent if index == 0 else indent + "  ", "- " if index == 0 else "")
