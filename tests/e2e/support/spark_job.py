"""Sum squares by their remainder, and print the sums as JSON. Usage: spark_job.py COUNT [GATE].

With GATE, each task after the shuffle creates GATE.reached on its node, and waits until GATE exists there.
"""

import json
import sys
import time
from collections.abc import Iterable
from operator import add
from pathlib import Path

from pyspark import SparkContext

COUNT, GATE = int(sys.argv[1]), "".join(sys.argv[2:])


def wait_at_gate(rows: Iterable[tuple[int, int]]) -> Iterable[tuple[int, int]]:
    if GATE:
        Path(f"{GATE}.reached").touch()
        while not Path(GATE).exists():
            time.sleep(0.2)
    return rows


with SparkContext(appName="squares") as context:
    squares = context.parallelize(range(COUNT), 6).map(lambda number: (number % 101, number * number))
    print(json.dumps(sorted(squares.reduceByKey(add, 6).mapPartitions(wait_at_gate).collect())))
