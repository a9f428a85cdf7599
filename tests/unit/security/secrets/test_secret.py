"""Tests for which of a secret's values are valid at each step of a rotation."""

from datetime import UTC, datetime

import pytest

from cluster_cli.security.secrets.secret import STEPS, Secret, parse_secret

NOW = datetime(2026, 11, 20, 10, 0, tzinfo=UTC)
WRONG_FIELDS = (("stp", "use"), ("step", "hidden"), ("number", 0), ("number", True), ("made", 7), ("other", None))
OLD = Secret(value="old", made="2025-01-01T00:00:00+00:00")


def advance(secret: Secret) -> Secret:
    return secret.after_next_step("new", NOW)


def test_a_rotation_accepts_both_values_until_it_drops_the_old_one() -> None:
    accept, use, drop, done = (
        (secret := advance(OLD)),
        (secret := advance(secret)),
        (secret := advance(secret)),
        advance(secret),
    )
    assert [state.step for state in (accept, use, drop, done)] == [*STEPS, None]
    assert accept.accepted_values == {1: "old", 2: "new"}
    assert use.accepted_values == {2: "new", 1: "old"}
    assert [*use.accepted_values.values()][0] == use.value == "new"
    assert drop.accepted_values == done.accepted_values == {2: "new"}
    assert done.made == NOW.isoformat()


def test_a_value_keeps_its_number() -> None:
    secret, numbers = OLD, {"old": 1}
    for turn in range(2, 5):
        for _ in range(4):
            secret = secret.after_next_step(f"value {turn}", NOW)
            for number, value in secret.accepted_values.items():
                assert numbers.setdefault(value, number) == number
    assert sorted(numbers.values()) == [1, 2, 3, 4]


def test_an_old_value_is_secret_until_the_rotation_ends() -> None:
    drop = advance(advance(advance(OLD)))
    assert drop.step == "drop"
    assert set(drop.all_values) == {"old", "new"}
    assert advance(drop).all_values == ("new",)


@pytest.mark.parametrize("turns", range(5))
def test_a_stored_secret_is_read_unchanged(turns: int) -> None:
    secret = OLD
    for _ in range(turns):
        secret = advance(secret)
    assert parse_secret(secret.to_dict()) == secret


def test_a_plain_text_is_a_secret_without_a_date() -> None:
    assert parse_secret("hidden") == Secret(value="hidden")


@pytest.mark.parametrize(
    "plain",
    [
        7,
        None,
        [],
        {},
        {"value": ""},
        {"value": 7},
        {"value": ["hidden"]},
        {"hidden": "x"},
        *({"value": "hidden", key: wrong} for key, wrong in WRONG_FIELDS),
    ],
)
def test_the_error_for_an_invalid_secret_does_not_show_its_value(plain: object) -> None:
    with pytest.raises(ValueError, match="invalid secret") as caught:
        parse_secret(plain)
    assert "hidden" not in str(caught.value)


def test_repr_contains_no_value() -> None:
    assert "old" not in repr(advance(OLD))
    assert "new" not in repr(advance(OLD))
