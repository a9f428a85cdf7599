"""A topology accepts the same calendar events as `systemd-analyze calendar` of systemd 252."""

import pytest
from pydantic import TypeAdapter, ValidationError

from cluster_cli.topology.calendar_events import Calendar

EVENT = TypeAdapter(Calendar)


@pytest.mark.parametrize(
    "event",
    [
        "hourly", "Sun 01:00", "Mon..Sat 01:00", "Mon,Wed..Fri 1:00", "Mon..Mon 1:00", "*-*-* 00,12:00", "*:0/15",
        "*:*:0/30", "0/12:00", "*:10..30/5", "*:29/30", "12-24 1:00", "*-*-1/30 1:00", "2026..2030-6/6-1 1:00",
    ],
)  # fmt: skip
def test_event_is_accepted(event: str) -> None:
    assert EVENT.validate_python(event) == event


@pytest.mark.parametrize(
    ("event", "why"),
    [
        ("Sat..Mon 01:00", "ends before it begins"),
        ("*:30..10", "ends before it begins"),
        ("*:0/60", "never repeats"),
        ("*:0/0", "never repeats"),
        ("*-*-15/17 1:00", "never repeats"),
        ("*-6/7-1 1:00", "never repeats"),
        ("Mon..Wed..Fri 01:00", "is not a systemd calendar event"),
        ("*:*/15", "is not a systemd calendar event"),
        ("*:*,5", "is not a systemd calendar event"),
        ("24:00", "is not a systemd calendar event"),
    ],
)
def test_event_is_refused(event: str, why: str) -> None:
    with pytest.raises(ValidationError, match=why):
        EVENT.validate_python(event)
