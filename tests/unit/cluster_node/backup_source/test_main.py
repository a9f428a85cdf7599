"""How a database node responds to requests from backup nodes."""

from typing import Any

import pytest

from cluster_node.backup_source.main import DatabaseHandler


@pytest.mark.parametrize(
    ("path", "parameters", "code"),
    [("/copy", {"since": "yesterday"}, 400), ("/copy", {"rate": "1MB"}, 400), ("/x", {}, 404)],
)
def test_invalid_requests_are_rejected_with_a_reason(path: str, parameters: dict[str, str], code: int) -> None:
    responses: list[tuple[int, Any]] = []
    request = DatabaseHandler.__new__(DatabaseHandler)
    request.send_json = lambda *response: responses.append(response)  # type: ignore[method-assign]
    request.respond(path, parameters)
    assert [(status, bool(document["why"])) for status, document in responses] == [(code, True)]
