"""Search a message for words, by the rules of the log index."""

import re
from collections.abc import Callable, Iterable

from cluster_node.base.log_index import WORD

FIELDS = ("node", "service", "severity", "uid", "speaker", "pid")


def matcher(phrases: Iterable[str]) -> Callable[[str], bool]:
    """Return a test for a text that has all phrases as whole words, in any case and with any punctuation."""
    words = [WORD.findall(phrase.lower()) for phrase in phrases]
    patterns = [re.compile(r"(?<![^\W_])" + r"[\W_]+".join(row) + r"(?![^\W_])") for row in words]
    longest = max((word for row in words for word in row), key=len, default="")  # is much faster to look for

    def matches(text: str) -> bool:
        return longest in (text := text.lower()) and all(pattern.search(text) for pattern in patterns)

    return matches
