"""Format numbers with a noun or a unit."""


def count(number: int, noun: str) -> str:
    """Return the number, followed by the noun in the singular or the plural.

    >>> count(1, "node"), count(2, "node")
    ('1 node', '2 nodes')
    """
    return f"{number} {noun}" if number == 1 else f"{number} {noun}s"


def format_size(byte_count: float) -> str:
    """Format a number of bytes in the largest unit that fits, for example "12 MB"."""
    for unit in ("B", "kB", "MB", "GB"):
        if byte_count < 1000:
            return f"{byte_count:.0f} {unit}"
        byte_count /= 1000
    return f"{byte_count:.1f} TB"
