"""Format durations as text."""


def short_duration(seconds: float) -> str:
    """Return a duration in the largest unit that gives a number of at least 2, for example "90 min" or "3 h"."""
    for size, unit in ((86400, "d"), (3600, "h"), (60, "min")):
        if seconds >= 2 * size:
            return f"{seconds / size:.0f} {unit}"
    return f"{seconds:.0f} s"
