"""Expand and build ranges such as web[1:20]. The notation is the same as in Ansible inventories."""

import re
from ipaddress import ip_address
from itertools import product
from math import prod

from cluster_cli.topology.problems import format_key

RANGE = re.compile(r"\[(?P<first>[0-9]+|[a-z]):(?P<last>[0-9]+|[a-z])(:(?P<step>[0-9]+))?\]", re.ASCII)
MAX_VALUES = 1000  # maximum number of values to which one range may expand
MAX_DIGITS = 100  # no name is longer


def expand(text: str) -> list[str]:
    """Expand a range such as web[1:3]. Text without a range is returned as the only item.

    Raises ValueError if the range is invalid or too large.
    """
    choices, end = [], 0
    for match, numbers in ranges_in(text):
        first = match["first"]
        width = len(first) if first.startswith("0") else 0  # a leading zero pads all numbers to the same width
        choices += [
            [text[end : match.start()]],
            [f"{n:0{width}}" if first.isdecimal() else chr(n) for n in numbers],
        ]
        end = match.end()
    return ["".join(parts) for parts in product(*choices, [text[end:]])]


def count_names(text: str) -> int:
    """Return the number of names that a text expands to, without building them. An invalid range counts as 1."""
    try:
        return prod(len(numbers) for _, numbers in ranges_in(text))
    except ValueError:
        return 1


def ranges_in(text: str) -> list[tuple[re.Match[str], range]]:
    """Return each range of a text with its numbers. Raises ValueError if they are invalid or too large."""
    found, total = [], 1
    for match in RANGE.finditer(text):
        numbers = range_numbers(match["first"], match["last"], match["step"] or "1")
        total *= len(numbers[: MAX_VALUES + 1])
        if total > MAX_VALUES:
            raise ValueError(f"{format_key(text)} expands to more than {MAX_VALUES} names")
        found.append((match, numbers))
    return found


def range_numbers(first: str, last: str, step: str) -> range:
    """Return the numbers in a range, or the code points of its letters."""
    text = format_key(f"[{first}:{last}]")
    if first.isdecimal() != last.isdecimal():
        raise ValueError(f"{text} mixes numbers and letters")
    if max(map(len, (first, last, step))) > MAX_DIGITS:
        raise ValueError(f"{text} has a number of more than {MAX_DIGITS} digits")
    start, end = (int(first), int(last)) if first.isdecimal() else (ord(first), ord(last))
    if end < start or int(step) < 1:
        raise ValueError(f"{text} is empty: its start is after its end, or its step is 0")
    return range(start, end + 1, int(step))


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
