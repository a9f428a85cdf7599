"""Replace secrets in all text that is shown or written.

The search covers each whole secret and each of its lines. They are recognised as plain text, in JSON-escaped form,
and at any position inside base64-encoded data.
"""

import base64
import json
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import fields, replace
from functools import cached_property
from math import ceil
from typing import Any

from cluster_cli.base.events import Event

MIN_SECRET_LENGTH = 6  # shorter secrets are not replaced, because they also occur in common words
MIN_LINE_LENGTH = 12  # shorter lines, such as a key's last line, are not replaced: they reveal little
BITS_PER_BASE64_CHAR = 6  # RFC 4648
# Matches the public parts of a secret: certificates, public keys, and the first lines of an OpenSSH private key
# (those lines contain the public key). A line of a public part is not redacted when it appears on its own.
PUBLIC_PARTS = re.compile(
    r"-----BEGIN (CERTIFICATE|PUBLIC KEY)-----.*?-----END \1-----"
    r"|-----BEGIN OPENSSH PRIVATE KEY-----\n[^\n]*\n[^\n]*",
    re.DOTALL,
)
URLSAFE = str.maketrans("+/", "-_")


class Redactor:
    """Replaces secrets with `[secret NAME]`. The constructor takes each secret's values, by secret name."""

    def __init__(self, secrets: Mapping[str, Iterable[str]] | None = None) -> None:
        self._names: dict[str, str] = {}
        for name, texts in (secrets or {}).items():
            for text in texts:
                self._names |= dict.fromkeys(encoded_forms(text), name)

    @cached_property
    def _pattern(self) -> re.Pattern[str]:
        """The regex for all secrets, longest first. It is compiled on first use, because compiling is slow."""
        return re.compile("|".join(map(re.escape, sorted(self._names, key=len, reverse=True))))

    def __call__(self, text: str) -> str:
        """Return the text with its secrets redacted."""
        if not any(map(text.__contains__, self._names)):
            return text
        return self._pattern.sub(lambda match: f"[secret {self._names[match[0]]}]", text)

    def clean_event[E: Event](self, event: E) -> E:
        """Return the event with its secrets redacted."""
        if not self._names:
            return event
        old = {field.name: getattr(event, field.name) for field in fields(event)}
        new = {name: value for name in old if (value := self.clean_value(old[name])) != old[name]}
        return replace(event, **new) if new else event

    def clean_value(self, value: Any) -> Any:
        """Return a JSON value with its secrets redacted."""
        if isinstance(value, str):
            return self(value)
        if isinstance(value, Mapping):
            return {self.clean_value(key): self.clean_value(inner) for key, inner in value.items()}
        if isinstance(value, list | tuple):
            return type(value)(self.clean_value(inner) for inner in value)
        return value

    def clean_error(self, error: BaseException) -> None:
        """Redact the secrets in an exception, in place."""
        for name, value in vars(error).items():
            if isinstance(value, str | Mapping | list | tuple):
                setattr(error, name, self.clean_value(value))
        error.args = self.clean_value(error.args)


NO_SECRETS = Redactor()


def encoded_forms(text: str) -> Iterator[str]:
    """Yield the forms of a secret to search for: plain text, JSON-escaped and base64-encoded."""
    for piece in secret_parts(text):
        yield piece
        yield from (json.dumps(piece, ensure_ascii=ascii_only)[1:-1] for ascii_only in (True, False))
        yield from base64_forms(piece)


def secret_parts(text: str) -> Iterator[str]:
    """Yield the whole text if it is long enough, and then each line that is long enough and not public."""
    if len(text) >= MIN_SECRET_LENGTH:
        yield text
    for line in map(str.strip, PUBLIC_PARTS.sub("", text).splitlines()):
        is_pem_border = line.startswith("-----")
        if len(line) >= MIN_LINE_LENGTH and not is_pem_border:
            yield line


def base64_forms(text: str) -> Iterator[str]:
    """Yield the forms in which a secret can appear inside a longer base64-encoded text.

    Base64 encodes groups of three bytes, so the form depends on the secret's offset in a group: 0, 1 or 2. The
    characters at either end are left out if they also depend on the surrounding text.
    """
    raw = text.encode()
    for offset in range(3):
        encoded = base64.b64encode(bytes(offset) + raw).decode()
        start, end = ceil(offset * 8 / BITS_PER_BASE64_CHAR), (offset + len(raw)) * 8 // BITS_PER_BASE64_CHAR
        piece = encoded[start:end]
        if len(piece) >= MIN_SECRET_LENGTH:
            yield piece
            yield piece.translate(URLSAFE)
