"""Hash passwords for the user files of nginx."""

from __future__ import annotations

import base64
import hashlib

DOCUMENTATION = """
name: ssha
author: the cluster maintainers
short_description: Return a password as salted SHA-1 (RFC 2307, SSHA)
description:
  - Use it only for random passwords of at least 128 bits. SHA-1 is fast, but such passwords cannot be guessed.
    A slow hash would therefore add no security, and would only slow down the server.
  - The salt is derived from the password, so that the same password always has the same hash.
options:
  _input: {description: 'The password.', type: str, required: true}
"""

EXAMPLES = """
users: "stats:{{ lookup('cluster.core.secret', 'stats_password') | cluster.core.ssha }}"
"""

RETURN = """
_value: {description: 'C({SSHA}), followed by hash and salt in base64.', type: str}
"""


def ssha(password: str) -> str:
    """Return the `{SSHA}...` hash of a random password."""
    salt = hashlib.sha256(b"salt of " + password.encode()).digest()[:8]
    digest = hashlib.sha1(password.encode() + salt, usedforsecurity=False).digest()
    return "{SSHA}" + base64.b64encode(digest + salt).decode()


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, object]:
        """Return the filters by name."""
        return {"ssha": ssha}
