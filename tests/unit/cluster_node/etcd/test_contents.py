"""The digest that compares a service with its restored snapshot."""

import base64
from typing import Any

import pytest

from cluster_node.etcd import contents


class Server:
    """A server that returns these keys and values in pages."""

    def __init__(self, **rows: str) -> None:
        self.rows = {name.encode(): value for name, value in sorted(rows.items())}

    def call(self, _path: str, _seconds: float = 0, **fields: Any) -> dict[str, Any]:
        start = base64.b64decode(fields["key"])
        remaining = [key for key in self.rows if key >= start]
        page = [
            {"key": base64.b64encode(key).decode(), "value": self.rows[key], "mod_revision": "1"}
            for key in remaining[: fields["limit"]]
        ]
        return {"kvs": page, "more": len(remaining) > len(page)} if page else {}


def test_the_digest_covers_all_pages(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(contents, "PAGE_SIZE", 2)
    digest = contents.compute_digest(Server(a="1", ab="2", b="3", c="4", d="5"), 7)  # type: ignore[arg-type]
    assert digest[0] == 5
    assert digest != contents.compute_digest(Server(a="1", ab="2", b="3", c="4", d="6"), 7)  # type: ignore[arg-type]
    assert contents.compute_digest(Server(), 7)[0] == 0  # type: ignore[arg-type]
