"""Validate calendar events, within the limits that systemd sets (systemd.time(7), "Calendar Events")."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Annotated

from pydantic import Field

from cluster_cli.topology.fields import TextFormat, format_value

WEEKDAYS = ("Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun")
PART = re.compile(r"(\w+)(?:\.\.(\w+))?(?:/(\d+))?")  # a value or a range, optionally with a step


def field_regex(value: str) -> str:
    """Return the regular expression for a field: `*`, or a list of values, ranges and steps.

    Args:
        value: The regular expression for one value.
    """
    part = rf"({value})(\.\.({value}))?(/[0-9]{{1,2}})?"
    return rf"(\*|{part}(,{part})*)"


YEAR, MONTH, DAY_OF_MONTH = map(field_regex, ("[12][0-9]{3}", "0?[1-9]|1[0-2]", "0?[1-9]|[12][0-9]|3[01]"))
HOUR_OF_DAY, MINUTE_OR_SECOND = map(field_regex, ("[01]?[0-9]|2[0-3]", "[0-5]?[0-9]"))
DATE = rf"({YEAR}-)?{MONTH}-{DAY_OF_MONTH}"
TIME = rf"{HOUR_OF_DAY}:{MINUTE_OR_SECOND}(:{MINUTE_OR_SECOND})?"
DAYS = rf"({'|'.join(WEEKDAYS)})(\.\.({'|'.join(WEEKDAYS)}))?"
EVENT = rf"((minutely|hourly|daily|weekly|monthly)|({DAYS}(,{DAYS})* )?({DATE} )?{TIME})"


@dataclass(frozen=True)
class CalendarFormat(TextFormat):
    """The format of a calendar event.

    A range must not end before it begins. A repetition such as `50/20` (start/step) must repeat at least once, so
    its start plus its step must not exceed the last possible value of the field.
    """

    def check(self, value: str) -> str:
        """Return the value. Raises ValueError with a message if systemd would refuse it."""
        super().check(value)
        for field, last in event_fields(value):
            for match in PART.finditer(field):
                begin, end, step = match.groups()
                if end and to_number(end) < to_number(begin):
                    raise ValueError(
                        f"{match[0]} in {format_value(value)} ends before it begins (list the values instead)"
                    )
                if step and not 0 < int(step) <= last - to_number(begin):
                    raise ValueError(
                        f"{match[0]} in {format_value(value)} never repeats (the field's maximum is {last})"
                    )
        return value


def event_fields(event: str) -> Iterator[tuple[str, int]]:
    """Yield each field of a calendar event with its last possible value."""
    for word in event.split():
        if ":" in word:
            yield from zip(word.split(":"), (23, 59, 59), strict=False)
        elif "-" in word:
            yield from zip(reversed(word.split("-")), (31, 12, 2199), strict=False)
        else:
            yield word, len(WEEKDAYS) - 1


def to_number(value: str) -> int:
    """Return a value as a number. Weekdays count from 0 for Monday."""
    return WEEKDAYS.index(value) if value in WEEKDAYS else int(value)


Calendar = Annotated[
    str,
    CalendarFormat(EVENT, "a systemd calendar event", 'such as "Sun 01:00", "*-*-* 03:30" or hourly', 100),
    Field(json_schema_extra={"examples": ["Sun 01:00", "*-*-* 03:30"]}),
]
