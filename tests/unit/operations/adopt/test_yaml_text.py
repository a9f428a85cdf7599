"""When a topology is written as YAML, every value reads back unchanged and keeps its comment on the same line."""

from io import StringIO
from typing import Any

import pytest
from ruamel.yaml import YAML

from cluster_cli.operations.adopt.source import Sourced, SourceLine, strip_sources
from cluster_cli.operations.adopt.yaml_text import to_yaml

LINE = SourceLine("lb1", "/etc/x.conf", 7)


@pytest.mark.parametrize(
    "value",
    [
        *(
            "on",
            "No",
            "12:30",
            "0x10",
            "1e3",
            "007",
            "# no",
            "a: b",
            "- x",
            "ü",
            " x",
            "",
            "10.0.0.1",
            "5s",
            "~/x",
        ),
        *(5, True, None, [], {}, ["a", "b c"], {"a": [1, {"b": "y"}]}, "one\ntwo", "  one\n two"),
        [{"a": Sourced("x", LINE), "b": {"c": Sourced(1, LINE)}}, {"d": Sourced("x\ny", LINE)}],
    ],
)
def test_values_survive_a_round_trip(value: Any) -> None:
    document = {"one": value, "two": {"three": Sourced(value, LINE)}}
    assert YAML(typ="safe", pure=True).load(StringIO(to_yaml(document))) == strip_sources(document)


def test_a_comment_names_the_source_line() -> None:
    assert to_yaml({"bind": Sourced(80, LINE)}) == "bind: 80 # lb1:/etc/x.conf:7\n"
