"""Failed assertions are rewritten as sentences."""

import pytest

from cluster_cli.runs.assertion import describe_assertion


@pytest.mark.parametrize(
    ("message", "words"),
    [
        ("assert set() == {'www-data'}", "found nothing; expected www-data"),
        (
            "assert ['failed', 'enabled'] == ['active', 'enabled']",
            "found failed, enabled; expected active, enabled",
        ),
        ("assert 9.2 <= 3.0", "found 9.2; expected at most 3.0"),
        ("assert {'db2': 'DOWN'} == {}", "found db2: DOWN; expected nothing"),
        ("assert not {'lb1:9100': 'timed out'}", "found lb1:9100: timed out; expected nothing"),
        ("assert '' == 'a'\n  \n  - a", "found nothing; expected a"),
    ],
)
def test_a_comparison_says_what_was_found_and_expected(message: str, words: str) -> None:
    """The result of a check can be read without knowledge of Python."""
    assert describe_assertion(message) == words


@pytest.mark.parametrize(
    "message", ["assert False", "assert ['a', ...] == ['b']x", "edge closes at once", "assert f(x) == 1"]
)
def test_other_messages_stay_as_they_are(message: str) -> None:
    """Unknown messages are kept."""
    assert describe_assertion(message) == message
