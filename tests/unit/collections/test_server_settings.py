"""Settings of a running database server, as SQL and as lines of a file."""

import pytest

from cluster_cli.collections.ansible_collections.cluster.core.plugins.module_utils.running_settings import (
    diff_settings,
    normalize_value,
    parse_options,
    set_statement,
)


@pytest.mark.parametrize(
    ("value", "sql"),
    [
        ("64M", "67108864"),
        (300, "300"),
        ("0.5", "0.5"),
        ("ON", "'ON'"),
        ("it's", "'it''s'"),
        (None, "DEFAULT"),
    ],
)
def test_values_are_converted_to_sql(value: object, sql: str) -> None:
    assert set_statement("x", value) == f"SET GLOBAL x = {sql}"


def test_only_changed_settings_are_applied() -> None:
    assert diff_settings({"a": "1", "b": "2"}, {"a": "1", "b": "3"}) == {"b": "3"}
    assert diff_settings({"a": "1"}, {}) == {"a": None}
    assert diff_settings({}, {"a": "1"}) == {"a": "1"}


@pytest.mark.parametrize(("shown", "written"), [("0", "OFF"), ("1", "on"), ("67108864", "64M"), ("ROW", "row")])
def test_different_spellings_of_a_value_are_equal(shown: str, written: str) -> None:
    assert normalize_value(shown) == normalize_value(written)
    assert normalize_value(shown) != normalize_value("7")


def test_options_of_a_configuration_file_are_parsed() -> None:
    text = "# a = 1\n[mariadbd]\nplugin-load-add = one\nplugin_load_add = two\nskip-log-error\nb = 'x=y'\n"
    assert parse_options(text) == {"plugin_load_add": "one\ntwo", "skip_log_error": "", "b": "'x=y'"}
