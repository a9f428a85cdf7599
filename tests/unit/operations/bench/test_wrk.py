"""The results of wrk are read from real output."""

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.bench import wrk
from cluster_cli.operations.bench.load import Load
from cluster_cli.operations.bench.result import StickyResult

# wrk 4.1.0: 2 seconds, 8 connections, a server that responds to every 50th request with status 503
LOAD = """\
Running 2s test @ http://127.0.0.1:8911/
  1 threads and 8 connections
  Thread Stats   Avg      Stdev     Max   +/- Stdev
    Latency    44.97ms    6.20ms  70.23ms   91.00%
    Req/Sec   143.70     40.53   212.00     45.00%
  289 requests in 2.02s, 32.73KB read
  Non-2xx or 3xx responses: 5
Requests/sec:    142.84
Transfer/sec:     16.18KB

{"requests": 289, "seconds": 2.023, "latency": {"50": 44.322, "99": 55.938, "100": 70.229}, "errors": \
{"status": 5, "timeout": 0, "connect": 0, "write": 0, "read": 0}}
"""


def test_an_error_status_counts_as_a_failed_request() -> None:
    load = wrk.parse_load(LOAD)
    assert (load.requests, load.failed, load.rate) == (289, 5, 140.4)
    assert load.errors == {"the status was 400 or higher": 5}


def test_unanswered_requests_count_as_failed() -> None:
    load = wrk.parse_load(LOAD.replace('"read": 0', '"read": 11'))
    assert (load.requests, load.failed) == (300, 16)


def test_a_run_without_any_response_is_a_complete_failure() -> None:
    assert Load(0, 2.0, {}, {}).failed_percent == 100


def test_sticky_requests_that_reach_another_server_are_counted() -> None:
    assert wrk.parse_stickiness('Running\n\n["web1", 40, 0]\n\n["web2", 41, 2]\n') == StickyResult(
        "cookie", 2, 81, 2
    )


def test_unexpected_output_is_an_error() -> None:
    with pytest.raises(ClusterError, match="no result") as caught:
        wrk.parse_load("Running\nunknown option\n")
    assert caught.value.why == "unknown option"
