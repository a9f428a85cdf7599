"""A secret during its rotation: valid values in each step."""

from datetime import UTC, datetime

import pytest

from cluster_cli.security.secrets.secret import STEPS, Secret, read

NOW = datetime(2026, 11, 20, 10, 0, tzinfo=UTC)
OLD = Secret(value="old", made="2025-01-01T00:00:00+00:00")


def step(secret: Secret) -> Secret:
    return secret.after("new", NOW)


def test_a_rotation_accepts_both_values_until_it_drops_the_old_one() -> None:
    accept, use, drop, done = (found := step(OLD)), (found := step(found)), (found := step(found)), step(found)
    assert [each.step for each in (accept, use, drop, done)] == [*STEPS, None]
    assert accept.valid == {1: "old", 2: "new"}
    assert use.valid == {2: "new", 1: "old"}
    assert [*use.valid.values()][0] == use.value == "new"
    assert drop.valid == done.valid == {2: "new"}
    assert done.made == NOW.isoformat()


def test_a_value_keeps_its_number() -> None:
    found, numbers = OLD, {"old": 1}
    for turn in range(2, 5):
        for _ in range(4):
            found = found.after(f"value {turn}", NOW)
            for number, value in found.valid.items():
                assert numbers.setdefault(value, number) == number
    assert sorted(numbers.values()) == [1, 2, 3, 4]


def test_an_old_value_is_secret_until_the_rotation_ends() -> None:
    drop = step(step(step(OLD)))
    assert drop.step == "drop"
    assert set(drop.texts) == {"old", "new"}
    assert step(drop).texts == ("new",)


@pytest.mark.parametrize("turns", range(5))
def test_a_stored_secret_is_read_unchanged(turns: int) -> None:
    secret = OLD
    for _ in range(turns):
        secret = step(secret)
    assert read(secret.plain()) == secret


def test_a_plain_text_is_a_secret_without_a_date() -> None:
    assert read("hidden") == Secret(value="hidden")


@pytest.mark.parametrize("plain", [7, None, [], {}, {"value": ""}, {"value": "x", "stp": "use"}, {"value": 7}])
def test_the_error_for_an_invalid_secret_does_not_show_its_value(plain: object) -> None:
    with pytest.raises(ValueError, match="validation error") as caught:
        read(plain)
    assert "input_value" not in str(caught.value)


def test_no_value_shows_in_the_representation() -> None:
    assert "old" not in repr(step(OLD))
    assert "new" not in repr(step(OLD))
