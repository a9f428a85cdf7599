"""An edit of what names or locates data is a loss, unless the change is of the kind that the field allows."""

import pytest

from cluster_cli.contract.holdings import Holding, Locator, losses_between
from cluster_cli.topology.fields import DAY, HOUR, SECOND, duration_as_written

DATABASE = Holding("databases.main", "its server stops")
SCHEMA = Holding("databases.main.schemas.shop", "its tables are hidden")


def names(old, new):
    return [loss.name for loss in losses_between(old, new)]


def test_a_new_or_unchanged_holding_loses_nothing():
    assert names([DATABASE], [DATABASE, SCHEMA]) == []


def test_a_rename_loses_the_old_name():
    [loss] = losses_between([DATABASE], [Holding("databases.other", "its server stops")])
    assert (loss.name, loss.text) == ("databases.main", "is removed or renamed, so its server stops")


def test_the_parts_of_a_removed_holding_are_not_named_again():
    similar = Holding("databases.main2", "its server stops")
    assert names([DATABASE, SCHEMA, similar], []) == ["databases.main", "databases.main2"]


def test_the_parts_of_a_holding_whose_removal_is_harmless_are_named():
    assert names([Holding(DATABASE.name, ""), SCHEMA], []) == [SCHEMA.name]


@pytest.mark.parametrize(
    ("safe", "old", "new", "is_loss"),
    [
        ("none", "/a", "/a", False),
        ("none", "/a", "/b", True),
        ("none", ("a", "b"), ("a", "b", "c"), True),
        ("larger", 2, 3, False),
        ("larger", 2, 1, True),
        ("larger", "unlimited", 5, True),
        ("superset", ("a", "b"), ("c", "b", "a"), False),
        ("superset", ("a", "b"), ("a", "c"), True),
        ("overlap", ("a", "b"), ("b", "c"), False),
        ("overlap", ("a", "b"), ("c", "d"), True),
        ("overlap", (), ("c",), False),
    ],
)
def test_only_the_safe_change_of_a_field_loses_nothing(safe, old, new, is_loss):
    before, after = ([Holding("x", "", (Locator("y", value, "harm", safe),))] for value in (old, new))
    assert names(before, after) == ["x.y"] * is_loss


def test_a_loss_shows_both_values_as_users_write_them():
    before, after = (
        [Holding("caches.a", "", (Locator("memory", size << 20, "keys are evicted", "larger", shown=f"{size}m"),))]
        for size in (64, 32)
    )
    [loss] = losses_between(before, after)
    assert (loss.text, loss.advice) == ("changes from 64m to 32m, so keys are evicted", "keep 64m")


@pytest.mark.parametrize(("value", "text"), [(30 * DAY, "30d"), (36 * HOUR, "36h"), (90 * SECOND, "90s")])
def test_a_duration_is_shown_in_its_largest_exact_unit(value, text):
    assert duration_as_written(value) == text
