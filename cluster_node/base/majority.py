"""Compute the size of a majority. All services that decide by vote use this module."""


def majority_of(size: int) -> int:
    """Return the smallest number of members that is a majority of a group of `size` members."""
    return size // 2 + 1
