"""The results of sysbench are read from real output."""

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.bench import sysbench
from cluster_cli.operations.bench.generator import GeneratorError, failure_reason
from cluster_cli.operations.bench.measure import try_load

# sysbench 1.0.20 with MariaDB 10.11: --threads=2 --events=12
OUTPUT = """\
Latency histogram (values are in milliseconds)
       value  ------------- distribution ------------- count
       9.222 |**************************************** 1
      11.446 |**************************************** 1
      12.524 |**************************************** 1
      13.219 |**************************************** 1
      14.995 |**************************************** 1
      15.268 |**************************************** 1
      16.115 |**************************************** 1
      17.010 |**************************************** 1
      17.633 |**************************************** 1
      18.612 |**************************************** 1
      18.950 |**************************************** 1
      22.689 |**************************************** 1

SQL statistics:
    queries performed:
        read:                            168
        write:                           48
        other:                           24
        total:                           240
    transactions:                        12     (124.58 per sec.)
    queries:                             240    (2491.60 per sec.)
    ignored errors:                      0      (0.00 per sec.)
    reconnects:                          0      (0.00 per sec.)

General statistics:
    total time:                          0.0959s
    total number of events:              12

Latency (ms):
         min:                                    9.20
         avg:                                   15.61
         max:                                   22.57
         95th percentile:                       18.95
         sum:                                  187.27
"""
REFUSED = """\
Initializing worker threads...

FATAL: unable to connect to MySQL server on host '10.0.0.1', port 3306, aborting...
FATAL: error 1045: Access denied for user 'cluster_drill'@'10.0.0.2' (using password: YES)
FATAL: `thread_init' function failed: /usr/share/sysbench/oltp_common.lua:349: connection creation failed
"""


def test_percentiles_come_from_the_histogram() -> None:
    load = sysbench.parse_output(OUTPUT)
    assert (load.requests, load.seconds, load.errors) == (12, 0.096, {})
    assert [load.latency[key] for key in ("50", "75", "90", "95", "100")] == [
        15.268,
        17.633,
        18.95,
        22.57,
        22.57,
    ]


def test_rolled_back_transactions_count_as_failed() -> None:
    load = sysbench.parse_output(
        OUTPUT.replace("errors:                      0", "errors:                      3")
    )
    assert (load.requests, load.failed, load.failed_percent) == (15, 3, 20)


def test_unexpected_output_is_an_error() -> None:
    with pytest.raises(ClusterError, match="unexpected format"):
        sysbench.parse_output("")


def test_a_lost_connection_is_a_failure_with_its_cause() -> None:
    def fail() -> None:
        raise GeneratorError("sysbench failed", why=failure_reason(REFUSED))

    load = try_load(fail)  # type: ignore[arg-type]
    assert (load.failed_percent, load.rate) == (100, 0)
    assert next(iter(load.errors)).endswith("'10.0.0.2' (using password: YES)")
