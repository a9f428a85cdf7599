"""How a database node answers requests from backup nodes."""

from typing import Any

import pytest

from cluster_node.backup_source.main import DatabaseRequest


@pytest.mark.parametrize(
    ("path", "parameters", "code"),
    [("/copy", {"since": "yesterday"}, 400), ("/copy", {"rate": "1MB"}, 400), ("/x", {}, 404)],
)
def test_invalid_requests_get_a_reason(path: str, parameters: dict[str, str], code: int) -> None:
    answers: list[tuple[int, Any]] = []
    request = DatabaseRequest.__new__(DatabaseRequest)
    request.send_json = lambda *answer: answers.append(answer)  # type: ignore[method-assign]
    request.answer(path, parameters)
    assert [(status, bool(document["why"])) for status, document in answers] == [(code, True)]
