"""Ranges such as web[1:20], in the notation of Ansible's inventories."""

import re
from ipaddress import ip_address

RANGE = re.compile(r"\[(?P<first>[0-9]+|[a-z]):(?P<last>[0-9]+|[a-z])(:(?P<step>[0-9]+))?\]", re.ASCII)
MAX_VALUES = 1000  # maximum number of values that one range may stand for


def expand(text: str) -> list[str]:
    """Return the values of a range such as web[1:3], or the text itself. Raises ValueError with a message."""
    match = RANGE.search(text)
    if match is None:
        return [text]
    before, endings = text[: match.start()], expand(text[match.end() :])
    values = range_values(match["first"], match["last"], int(match["step"] or 1))
    if len(values) * len(endings) > MAX_VALUES:
        raise ValueError(f"{text} stands for more than {MAX_VALUES} names")
    return [f"{before}{value}{rest}" for value in values for rest in endings]


def range_values(first: str, last: str, step: int) -> list[str]:
    """Return the numbers or letters from first to last. Numbers keep the leading zeros of the first."""
    text = f"[{first}:{last}]"
    if first.isdecimal() != last.isdecimal():
        raise ValueError(f"{text} mixes numbers and letters")
    start, end = (int(first), int(last)) if first.isdecimal() else (ord(first), ord(last))
    if end < start or step < 1:
        raise ValueError(f"{text} is empty: its start is after its end, or its step is 0")
    if end - start > MAX_VALUES * step:
        raise ValueError(f"{text} stands for more than {MAX_VALUES} names")
    width = len(first) if first.startswith("0") else 0
    return [f"{n:0{width}}" if first.isdecimal() else chr(n) for n in range(start, end + 1, step)]


def add_to_address(address: str, number: int) -> str:
    """Return the address plus a number: for example, 10.0.0.9 plus 2 is 10.0.0.11. Other text is not changed."""
    try:
        return str(ip_address(address) + number)
    except ValueError:
        return address


def as_range(names: list[str]) -> list[str]:
    """Return the names as one range if there are three or more with consecutive numbers; otherwise unchanged."""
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
