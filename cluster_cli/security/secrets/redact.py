"""Replace secrets in all text that is shown or written.

Secrets are found as plain text, as single lines, in JSON notation, and in base64 at any offset.
"""

import base64
import json
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import fields, replace
from functools import cached_property
from math import ceil
from typing import Any, TypeVar

from cluster_cli.base.events import Event

SHORTEST = 6  # shorter secrets are not replaced, because they also occur in common words
SHORTEST_LINE = 12  # shorter lines of a secret, such as the last one of a key, reveal little
BITS = 6  # per character in base64 (RFC 4648)
# Public parts of secrets: certificates, and an OpenSSH key's first lines, which contain the public key.
PUBLIC = re.compile(
    r"-----BEGIN (CERTIFICATE|PUBLIC KEY)-----.*?-----END \1-----"
    r"|-----BEGIN OPENSSH PRIVATE KEY-----\n[^\n]*\n[^\n]*",
    re.DOTALL,
)
URLSAFE = str.maketrans("+/", "-_")
E = TypeVar("E", bound=Event)


class Redactor:
    """Replaces secrets with `[secret NAME]`. It is created with the texts of each secret, by name."""

    def __init__(self, secrets: Mapping[str, Iterable[str]] | None = None) -> None:
        self._names: dict[str, str] = {}
        for name, texts in (secrets or {}).items():
            for text in texts:
                self._names |= dict.fromkeys(notations(text), name)

    @cached_property
    def _pattern(self) -> re.Pattern[str]:
        """The expression for all secrets, longest first. It is compiled lazily, because that is slow."""
        return re.compile("|".join(map(re.escape, sorted(self._names, key=len, reverse=True))))

    def __call__(self, text: str) -> str:
        """Return the text without secrets."""
        if not any(map(text.__contains__, self._names)):
            return text
        return self._pattern.sub(lambda match: f"[secret {self._names[match[0]]}]", text)

    def clean_event(self, event: E) -> E:
        """Return the event without secrets."""
        if not self._names:
            return event
        old = {field.name: getattr(event, field.name) for field in fields(event)}
        new = {name: value for name in old if (value := self.clean_value(old[name])) != old[name]}
        return replace(event, **new) if new else event

    def clean_value(self, value: Any) -> Any:
        """Return a JSON value without secrets."""
        if isinstance(value, str):
            return self(value)
        if isinstance(value, Mapping):
            return {self.clean_value(key): self.clean_value(inner) for key, inner in value.items()}
        if isinstance(value, list | tuple):
            return type(value)(self.clean_value(inner) for inner in value)
        return value

    def clean_error(self, error: BaseException) -> None:
        """Remove secrets from an exception, in place."""
        for name, value in vars(error).items():
            if isinstance(value, str | Mapping | list | tuple):
                setattr(error, name, self.clean_value(value))
        error.args = self.clean_value(error.args)


NO_SECRETS = Redactor()


def notations(text: str) -> Iterator[str]:
    """Yield the notations in which a secret is searched for: plain text, JSON and base64."""
    for piece in pieces(text):
        yield piece
        yield from (json.dumps(piece, ensure_ascii=ascii_only)[1:-1] for ascii_only in (True, False))
        yield from in_base64(piece)


def pieces(text: str) -> Iterator[str]:
    """Yield the text if it is long enough, and its long lines, except public ones."""
    if len(text) >= SHORTEST:
        yield text
    for line in map(str.strip, PUBLIC.sub("", text).splitlines()):
        is_pem_border = line.startswith("-----")
        if len(line) >= SHORTEST_LINE and not is_pem_border:
            yield line


def in_base64(text: str) -> Iterator[str]:
    """Yield the base64 notations of a secret at each of the three offsets that it can have in a longer text.

    Characters that also encode bytes of the surrounding text are left out.
    """
    raw = text.encode()
    for offset in range(3):
        encoded = base64.b64encode(bytes(offset) + raw).decode()
        start, end = ceil(offset * 8 / BITS), (offset + len(raw)) * 8 // BITS
        piece = encoded[start:end]
        if len(piece) >= SHORTEST:
            yield piece
            yield piece.translate(URLSAFE)
