"""Turn the bytes of a user's file into text."""

import json


def decode(content: bytes, errors: str = "strict") -> str:
    """Return the text, without a byte order mark. YAML allows the same encodings as JSON. Raises UnicodeError."""
    return content.decode(json.detect_encoding(content), errors)
