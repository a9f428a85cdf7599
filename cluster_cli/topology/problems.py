"""Describe the problems that are found in a topology, and convert pydantic's errors to readable messages."""

import difflib
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from pydantic_core import ErrorDetails

from cluster_cli.topology.fields import format_value

FieldPath = tuple[str | int, ...]

# Maps each type of pydantic error to a description of the expected value.
EXPECTED_TYPES = {
    "string_type": "text",
    "int_type": "a whole number",
    "int_parsing": "a whole number",
    "int_parsing_size": "a whole number",
    "int_from_float": "a whole number",
    "finite_number": "a whole number",
    "float_type": "a number",
    "bool_type": "true or false",
    "bool_parsing": "true or false",
    "tuple_type": "a list, as in [a, b]",
    "dict_type": "a map of keys",
    "model_type": "a map of keys",
    "model_attributes_type": "a map of keys",
}
ADDRESS_MESSAGES = {
    "ip_v4_address": "is not an IPv4 address (four numbers up to 255, such as 10.0.0.11)",
    "ip_v4_interface": "is not an IPv4 address with a prefix length (such as 192.0.2.5/24)",
    "ip_v4_network": "is not an IPv4 network (a network address and a prefix length, such as 10.0.0.0/24)",
}
IPV6_HINT = "to serve IPv6 clients, set `network.ipv6_subnet` and each node's `ipv6_address`"
MAX_CHOICES = 12  # maximum number of choices that a hint lists
LIMIT_PHRASES = {"ge": "at least", "gt": "more than", "le": "at most", "lt": "less than"}


@dataclass(frozen=True)
class Problem:
    """A problem in the topology, with the path of the affected field and a hint on how to fix it."""

    path: FieldPath
    message: str
    hint: str = ""

    def __str__(self) -> str:
        """Return the problem in the format `path: message (hint)`."""
        dotted = ".".join(format_key(step) for step in self.path)
        return (f"{dotted}: " if dotted else "") + self.message + (f" ({self.hint})" if self.hint else "")


class Absence(Problem):
    """The problem that no section has something. It is not reported while an invalid section is left out."""


def format_key(step: str | int) -> str:
    """Format a key or index for a message. Text that is empty, long or not printable is quoted."""
    text = str(step)
    return text if text.isprintable() and 0 < len(text) <= 40 else format_value(text)


def suggest_similar(word: str, choices: Iterable[str]) -> str:
    """Return a hint that suggests the choice most similar to `word`. Return "" if no choice is similar."""
    matches = difflib.get_close_matches(word[:80], map(str, choices), n=1, cutoff=0.6)
    return f'did you mean "{matches[0]}"?' if matches else ""


def did_you_mean(word: str, choices: Iterable[str]) -> str:
    """Return a hint that suggests the choice most similar to `word`. If none is similar, list the first few."""
    names = sorted(map(str, choices))
    ellipsis = ", ..." if len(names) > MAX_CHOICES else ""
    return suggest_similar(word, names) or (
        f"choose from: {', '.join(names[:MAX_CHOICES])}{ellipsis}" if names else ""
    )


def problem_from_error(detail: ErrorDetails, path: FieldPath, valid_keys: Iterable[str]) -> Problem:
    """Convert a pydantic error to a problem.

    Args:
        detail: The error.
        path: The path of the invalid field in the topology.
        valid_keys: The keys that are allowed at that path. The hint for an unknown key suggests them.
    """
    kind, value = detail["type"], detail.get("input")
    context: dict[str, Any] = detail.get("ctx", {})
    if kind == "extra_forbidden":
        return Problem(path, "unknown key", did_you_mean(str(path[-1]), valid_keys))
    if kind == "missing":
        return Problem(path, "is required but missing", "add it")
    if kind in EXPECTED_TYPES:
        return Problem(path, f"must be {EXPECTED_TYPES[kind]}, not {format_value(value)}", type_hint(kind, value))
    if kind in ADDRESS_MESSAGES and str(value).count(":") > 1 and {"interfaces", "routes"} & set(path):
        return Problem(path, f"{format_value(value)} is IPv6, but `cluster` configures only IPv4 on interfaces")
    if kind in ADDRESS_MESSAGES and str(value).count(":") > 1:
        return Problem(path, f"{format_value(value)} is IPv6, but nodes reach each other over IPv4", IPV6_HINT)
    if kind in ADDRESS_MESSAGES:
        return Problem(path, f"{format_value(value)} {ADDRESS_MESSAGES[kind]}")
    if kind == "literal_error":
        choices = str(context["expected"]).replace(" or ", ", ").replace("'", "").split(", ")
        return Problem(
            path, f"{format_value(value)} is not one of {', '.join(choices)}", suggest_similar(str(value), choices)
        )
    if kind == "too_short":
        return Problem(path, "must not be empty", "add at least one entry")
    if kind == "too_long":
        return Problem(
            path, f"has too many entries: {context['actual_length']}", f"at most {context['max_length']}"
        )
    if kind == "value_error":
        return Problem(path, str(context["error"]))
    limit = next(
        (f"{phrase} {context[key]}" for key, phrase in LIMIT_PHRASES.items() if key in context), "something else"
    )
    return Problem(path, f"must be {limit}, not {format_value(value)}")


def type_hint(kind: str, value: Any) -> str:
    """Return a hint on how to write a value that has the wrong type. Return "" if the fix is not obvious."""
    if kind == "tuple_type" and isinstance(value, str) and value.isprintable() and "[" in value:
        return f'write ["{format_key(value)}"]'
    if kind == "tuple_type" and isinstance(value, str) and value.isprintable():
        return f"write [{format_key(value)}]"
    if kind == "tuple_type" and isinstance(value, dict):
        return "begin each entry with a dash"
    if kind == "string_type" and isinstance(value, int | float):
        return "quote it to make it text"
    if kind == "int_type" and isinstance(value, str) and value.strip().isdecimal():
        return "remove the quotes"
    if EXPECTED_TYPES[kind] == "a map of keys" and value is None:
        return "if there is nothing to set, write {} or remove the key"
    if EXPECTED_TYPES[kind] == "a map of keys":
        return "write one `key: value` per line"
    return ""
