"""Formatting of numbers with their units."""

import pytest

from cluster_cli.base.counts import format_size


@pytest.mark.parametrize(("count", "text"), [(5, "5 B"), (1500, "2 kB"), (2.5e9, "2 GB"), (3e12, "3.0 TB")])
def test_a_size_is_shown_in_the_largest_unit(count: float, text: str) -> None:
    assert format_size(count) == text
