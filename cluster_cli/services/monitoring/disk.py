"""Build the PromQL expression for file system usage."""


def used_fraction(selector: str = "") -> str:
    """Return PromQL for the fraction of each file system that is in use, between 0 and 1.

    As in df(1), blocks that are reserved for root do not count as available. An example of a `selector` is
    `{mountpoint="/"}`.
    """
    size, free, avail = (f"node_filesystem_{metric}_bytes{selector}" for metric in ("size", "free", "avail"))
    return f"({size} - {free}) / ({size} - {free} + {avail})"
