"""Convert the names of sections and servers in existing configurations to valid topology names."""

import re
from collections.abc import Iterable, Mapping

MAX_LENGTH = 40


def valid_name(text: str, fallback: str = "main") -> str:
    """Return a valid name: lower-case letters, digits and "-", beginning with a letter."""
    name = re.sub(r"[^a-z0-9]+", "-", text.lower()).strip("-")
    if not name:
        return fallback
    return (name if name[0].isalpha() else f"{fallback}-{name}")[:MAX_LENGTH].strip("-")


def unique_names(texts: Iterable[str], fallback: str = "main") -> dict[str, str]:
    """Map each text to a valid name that no other text gets."""
    names: dict[str, str] = {}
    for text in dict.fromkeys(texts):
        name = base = valid_name(text, fallback)
        number = 2
        while name in names.values():
            name, number = f"{base[: MAX_LENGTH - 4]}-{number}", number + 1
        names[text] = name
    return names


def replace_names(text: str, names: Mapping[str, str], before: str) -> str:
    """Return lines in which section names are replaced by their topology names.

    `before` is a regular expression that matches the text in front of a name.
    """
    pattern = re.compile(rf"(?P<before>{before})(?P<name>[^\s;/:)]+)", re.MULTILINE)
    return pattern.sub(lambda match: match["before"] + names.get(match["name"], match["name"]), text)
