"""The programs that measure a node for `cluster tune`."""

from datetime import UTC, datetime

import pytest

from cluster_node.sent import access_times, database_load

NOW = 1_800_000_000


def line(age, path="/", status=200, suffix=" port=80 time=0.100s"):
    at = datetime.fromtimestamp(NOW - age, UTC).strftime("%d/%b/%Y:%H:%M:%S %z")
    return f'10.0.0.1 - - [{at}] "GET {path} HTTP/1.1" {status} 5 "-" "agent port=9 time=9s"{suffix}\n'


def test_the_period_is_read_from_the_log_and_from_the_rotated_one(tmp_path, monkeypatch):
    monkeypatch.setattr(access_times, "CHUNK", 300)
    old, new = tmp_path / "access.log.1", tmp_path / "access.log"
    old.write_text(line(500) + line(61) + line(50) * 10)
    ignored = line(5, suffix="") + line(5, status=101) + "\0\0 damaged\n"
    new.write_text(line(9, status=502) + ignored + line(1, suffix=" port=81 time=250000us") + line(0)[:40])
    found = access_times.summarise(access_times.lines_backwards([new, old, tmp_path / "none"]), NOW, 60)
    assert {port: (row["served"], row["failed"]) for port, row in found.items()} == {"80": (10, 1), "81": (1, 0)}
    assert (found["80"]["seconds"], found["81"]["seconds"]) == pytest.approx((1, 0.25))


@pytest.mark.parametrize(
    ("path", "route"),
    [
        ("/products/17/photos?token=secret", "/products/*/photos"),
        ("/reset/a8f3c2d94be1407f", "/reset/*"),
        ("/users/a%40example.com", "/users/*"),
        ("/api/v2/recommendations", "/api/v2/recommendations"),
    ],
)
def test_routes_have_no_values(path, route):
    found = access_times.summarise([line(1, path).strip().encode()], NOW, 60)
    assert list(found["80"]["routes"]) == [f"GET {route}"]


@pytest.mark.parametrize(
    ("statement", "shown"),
    [
        (
            "SELECT a1 FROM `t 2` WHERE id IN (1, 2.5,0xFF)\n AND b='it''s\\' x'",
            "SELECT a1 FROM `t 2` WHERE id IN (?) AND b=?",
        ),
        ('INSERT INTO t VALUES (1,"a"),(2,"b") /* user=x */', "INSERT INTO t VALUES (?)"),
        ("UPDATE t SET password = 'cut off in the mid", "UPDATE t SET password = ?"),
    ],
)
def test_statements_have_no_values(statement, shown):
    assert database_load.without_values(statement) == shown


def test_the_statistics_of_the_server_win_over_samples():
    refused = "Connection_errors_max_connections\t%d"
    lines = ["pool\t8", refused % 3, f"running\t{b'SELECT 1'.hex()}", refused % 7]
    assert database_load.summarise(lines) == {
        "pool": 8,
        "refused_per_second": 2,
        "statements": [{"statement": "SELECT ?", "share": 1, "mean_seconds": None}],
    }
    digests = [f"digest\t{cost}\t0.5\t{text.hex()}" for cost, text in ((1, b"DO ?"), (3, b"COMMIT"))]
    first = database_load.summarise([*lines, *digests])["statements"][0]
    assert first == {"statement": "COMMIT", "share": 0.75, "mean_seconds": 0.5}
