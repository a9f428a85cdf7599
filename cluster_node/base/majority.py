"""The size of a majority, for all services that decide by vote."""


def majority_of(size: int) -> int:
    """Return the smallest number of members that is a majority of a group of `size` members."""
    return size // 2 + 1
