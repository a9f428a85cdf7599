"""The job of verification and drills. For each number N, it prints the sum of the 1000 numbers from N on.

The numbers are the arguments, or else the lines of standard input.
"""

import sys
from operator import add

from pyspark import SparkConf, SparkContext

# Two small executors, whatever the defaults of the users' jobs are.
SETTINGS = {
    "spark.cores.max": "2",
    "spark.executor.cores": "1",
    "spark.task.cpus": "1",
    "spark.executor.memory": "512m",
    "spark.dynamicAllocation.enabled": "false",
    "spark.eventLog.enabled": "false",
    "spark.ui.enabled": "false",
    # The job is too short to gain from Java's optimizing compiler.
    "spark.driver.defaultJavaOptions": "-XX:TieredStopAtLevel=1",
    "spark.executor.defaultJavaOptions": "-XX:TieredStopAtLevel=1",
}

with SparkContext(appName="cluster-check", conf=SparkConf().setAll(SETTINGS.items())) as context:
    for first in map(int, sys.argv[1:] or sys.stdin):
        pairs = context.parallelize(range(first, first + 1000), 2).map(lambda number: (number % 7, number))
        print(pairs.reduceByKey(add).values().sum(), flush=True)
