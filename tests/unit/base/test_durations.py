"""Formatting of durations."""

import pytest

from cluster_cli.base.durations import short_duration


@pytest.mark.parametrize(("seconds", "text"), [(5, "5 s"), (130, "2 min"), (7300, "2 h"), (200_000, "2 d")])
def test_a_duration_is_shown_in_the_largest_unit(seconds: int, text: str) -> None:
    assert short_duration(seconds) == text
