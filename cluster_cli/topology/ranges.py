"""Expand and build ranges such as web[1:20]. The notation is the same as in Ansible inventories."""

import re
from ipaddress import ip_address

RANGE = re.compile(r"\[(?P<first>[0-9]+|[a-z]):(?P<last>[0-9]+|[a-z])(:(?P<step>[0-9]+))?\]", re.ASCII)
MAX_VALUES = 1000  # maximum number of values to which one range may expand


def expand(text: str) -> list[str]:
    """Expand a range such as web[1:3]. Text without a range is returned as the only item.

    Raises ValueError if the range is invalid or too large.
    """
    match = RANGE.search(text)
    if match is None:
        return [text]
    prefix, suffixes = text[: match.start()], expand(text[match.end() :])
    values = range_values(match["first"], match["last"], int(match["step"] or 1))
    if len(values) * len(suffixes) > MAX_VALUES:
        raise ValueError(f"{text} expands to more than {MAX_VALUES} names")
    return [f"{prefix}{value}{suffix}" for value in values for suffix in suffixes]


def range_values(first: str, last: str, step: int) -> list[str]:
    """Return the numbers or letters in a range. If `first` has a leading zero, numbers are padded to its width."""
    text = f"[{first}:{last}]"
    if first.isdecimal() != last.isdecimal():
        raise ValueError(f"{text} mixes numbers and letters")
    start, end = (int(first), int(last)) if first.isdecimal() else (ord(first), ord(last))
    if end < start or step < 1:
        raise ValueError(f"{text} is empty: its start is after its end, or its step is 0")
    if end - start > MAX_VALUES * step:
        raise ValueError(f"{text} expands to more than {MAX_VALUES} names")
    width = len(first) if first.startswith("0") else 0
    return [f"{n:0{width}}" if first.isdecimal() else chr(n) for n in range(start, end + 1, step)]


def add_to_address(address: str, number: int) -> str:
    """Add a number to an IP address: 10.0.0.9 plus 2 is 10.0.0.11. Text that is not an address stays unchanged."""
    try:
        return str(ip_address(address) + number)
    except ValueError:
        return address


def as_range(names: list[str]) -> list[str]:
    """Compress three or more consecutively numbered names into one range. Return other lists unchanged."""
    numbers = [re.search(r"[0-9]+(?=[^0-9]*$)", name) for name in names]
    if len(names) < 3 or not all(numbers):
        return names
    first, last = numbers[0], numbers[-1]
    assert first
    assert last
    if int(last[0]) - int(first[0]) != len(names) - 1:
        return names
    range_text = f"{names[0][: first.start()]}[{first[0]}:{last[0]}]{names[0][first.end() :]}"
    return [range_text] if expand(range_text) == names else names
