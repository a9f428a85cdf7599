"""PromQL for the usage of file systems."""


def used_share(labels: str = "") -> str:
    """Return PromQL for the used share of file systems, from 0 to 1.

    As in df(1), blocks that are reserved for root do not count as available. `labels` is a selector, for example
    `{mountpoint="/"}`.
    """
    size, free, avail = (f"node_filesystem_{what}_bytes{labels}" for what in ("size", "free", "avail"))
    return f"({size} - {free}) / ({size} - {free} + {avail})"
