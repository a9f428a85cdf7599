"""Problems of a topology, and messages for pydantic's errors."""

import difflib
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from pydantic_core import ErrorDetails

from cluster_cli.topology.fields import shown

FieldPath = tuple[str | int, ...]

KINDS = {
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
ADDRESSES = {
    "ip_v4_address": "is not an IPv4 address (four numbers up to 255, such as 10.0.0.11)",
    "ip_v4_interface": "is not an IPv4 address with its prefix (such as 192.0.2.5/24)",
    "ip_v4_network": "is not an IPv4 network (its first address and a prefix, such as 10.0.0.0/24)",
}
ONLY_CLIENTS = "for clients, add `ipv6_address` to nodes and `ipv6_subnet` to the network"
MOST_CHOICES = 12  # maximum number of choices that a hint lists
LIMITS = {"ge": "at least", "gt": "more than", "le": "at most", "lt": "less than"}


@dataclass(frozen=True)
class Problem:
    """A problem at a path of the topology, with a hint."""

    path: FieldPath
    message: str
    hint: str = ""

    def __str__(self) -> str:
        """Return the problem in the format `path: message (hint)`."""
        dotted = ".".join(label(step) for step in self.path)
        return (f"{dotted}: " if dotted else "") + self.message + (f" ({self.hint})" if self.hint else "")


def label(step: str | int) -> str:
    """Return a part of a path for a message."""
    text = str(step)
    return text if text.isprintable() and 0 < len(text) <= 40 else shown(text)


def similar(word: str, choices: Iterable[str]) -> str:
    """Return a hint with the choice that is most similar to a word; empty if none is similar."""
    matches = difflib.get_close_matches(word[:80], map(str, choices), n=1, cutoff=0.6)
    return f'did you mean "{matches[0]}"?' if matches else ""


def did_you_mean(word: str, choices: Iterable[str]) -> str:
    """Return a hint for an unknown word: the most similar choice, or the first choices if none is similar."""
    names = sorted(map(str, choices))
    more = ", ..." if len(names) > MOST_CHOICES else ""
    return similar(word, names) or (f"choose from: {', '.join(names[:MOST_CHOICES])}{more}" if names else "")


def explain(detail: ErrorDetails, path: FieldPath, valid_keys: Iterable[str]) -> Problem:
    """Return a pydantic error as a problem.

    Args:
        detail: The error.
        path: The place of the error in the topology.
        valid_keys: The keys that are allowed there. They are used for the hint about an unknown key.
    """
    kind, value = detail["type"], detail.get("input")
    context: dict[str, Any] = detail.get("ctx", {})
    if kind == "extra_forbidden":
        return Problem(path, "unknown key", did_you_mean(str(path[-1]), valid_keys))
    if kind == "missing":
        return Problem(path, "is required but missing", "add it")
    if kind in KINDS:
        return Problem(path, f"must be {KINDS[kind]}, not {shown(value)}", remedy(kind, value))
    if kind in ADDRESSES and str(value).count(":") > 1 and {"interfaces", "routes"} & set(path):
        return Problem(path, f"{shown(value)} is IPv6, and the cluster configures only IPv4 on interfaces")
    if kind in ADDRESSES and str(value).count(":") > 1:
        return Problem(path, f"{shown(value)} is IPv6, and nodes reach each other by IPv4", ONLY_CLIENTS)
    if kind in ADDRESSES:
        return Problem(path, f"{shown(value)} {ADDRESSES[kind]}")
    if kind == "literal_error":
        choices = str(context["expected"]).replace(" or ", ", ").replace("'", "").split(", ")
        return Problem(path, f"{shown(value)} is not one of {', '.join(choices)}", similar(str(value), choices))
    if kind == "too_short":
        return Problem(path, "must not be empty", "add at least one")
    if kind == "too_long":
        return Problem(
            path, f"has too many entries: {context['actual_length']}", f"at most {context['max_length']}"
        )
    if kind == "value_error":
        return Problem(path, str(context["error"]))
    limit = next((f"{word} {context[key]}" for key, word in LIMITS.items() if key in context), "something else")
    return Problem(path, f"must be {limit}, not {shown(value)}")


def remedy(kind: str, value: Any) -> str:
    """Return a hint on how to write the value, if that is clear."""
    if kind == "tuple_type" and isinstance(value, str) and value.isprintable() and "[" in value:
        return f'write ["{label(value)}"]'
    if kind == "tuple_type" and isinstance(value, str) and value.isprintable():
        return f"write [{label(value)}]"
    if kind == "tuple_type" and isinstance(value, dict):
        return "begin each entry with a dash"
    if kind == "string_type" and isinstance(value, int | float):
        return "quote it to make it text"
    if kind == "int_type" and isinstance(value, str) and value.strip().isdecimal():
        return "remove the quotes"
    if KINDS[kind] == "a map of keys" and value is None:
        return "write {} if there is nothing to set, or remove it"
    if KINDS[kind] == "a map of keys":
        return "write key: value, one per line"
    return ""
