"""The digest that compares a service with its restored snapshot."""

import base64
import hashlib
import random
from bisect import bisect_left
from collections.abc import Callable, Iterable
from typing import Any

import pytest

from cluster_node.etcd import contents


class Server:
    """A server with these keys. `walked` counts the entries of the index that etcd would visit."""

    def __init__(self, keys: Iterable[bytes], value: str = "dg==") -> None:
        self.keys, self.value, self.walked = sorted(set(keys)), value, 0

    def call(self, _path: str, _seconds: float = 0, **fields: Any) -> dict[str, Any]:
        start, end = base64.b64decode(fields["key"]), base64.b64decode(fields["range_end"])
        first, last = (
            bisect_left(self.keys, start),
            len(self.keys) if end == b"\0" else bisect_left(self.keys, end),
        )
        self.walked += last - first
        page = [
            {"key": base64.b64encode(key).decode(), "value": self.value, "mod_revision": "1"}
            for key in self.keys[first : min(last, first + fields.get("limit", 0))]
        ]
        return {"kvs": page, "more": last - first > len(page), "count": str(last - first)} if last > first else {}

    def digest(self) -> tuple[int, str]:
        return contents.compute_digest(self, 7)  # type: ignore[arg-type]


KINDS: dict[str, Callable[[int], bytes]] = {
    "numbered": lambda i: b"/shop/orders/%d" % i,
    "tenants": lambda i: b"/%d/a/long/part/that/all/keys/share/%05d" % (i % 37, i),
    "binary": lambda i: random.Random(i).randbytes(1 + i % 6),
    "highest bytes": lambda i: b"\xff\xff" + i.to_bytes(2, "big") + b"\0" * (i % 3),
}


@pytest.fixture(autouse=True)
def small_pages(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(contents, "PAGE_SIZE", 4)
    monkeypatch.setattr(contents, "RANGE_SIZE", 50)


@pytest.mark.parametrize("kind", KINDS)
def test_the_digest_has_the_format_of_stored_backups(kind: str) -> None:
    server = Server(map(KINDS[kind], range(1000)))
    text = b"".join(base64.b64encode(key) + b" 1 dg==\n" for key in server.keys)
    assert server.digest() == (len(server.keys), hashlib.sha256(text).hexdigest())
    assert server.digest() != Server(server.keys, "dw==").digest()
    assert Server([]).digest()[0] == 0


@pytest.mark.parametrize("kind", KINDS)
def test_ten_times_the_keys_do_not_cost_a_hundred_times_the_work(kind: str) -> None:
    small, large = (Server(map(KINDS[kind], range(size))) for size in (2000, 20_000))
    small.digest()
    large.digest()
    assert large.walked < 25 * small.walked
