"""The test client of Spark's jobs in `cluster drill`: one application that keeps running small jobs."""

import os
import subprocess
from glob import glob
from typing import ClassVar

from cluster_node.base.commands import stop_process
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.drill.entries import Settings, Store
from cluster_node.spark.pages import SETTINGS

JOB, STOP_SECONDS = "/usr/local/lib/cluster/spark-check.py", 10.0


class Entries(Store):
    """A driver. It ends with its standard input, so it cannot outlive the drill."""

    writers, pause = 1, 0.5
    wrong: ClassVar[list[str]] = []  # after a wrong result, the client never recovers, so the drill fails

    def __init__(self, settings: Settings, turn: int) -> None:
        super().__init__(settings, turn)
        if self.wrong:
            raise RefusedError(self.wrong[0])
        home = read_json(SETTINGS)["home"]
        own = {
            "SPARK_HOME": home,
            "SPARK_CONF_DIR": os.path.dirname(SETTINGS),
            "PYTHONPATH": ":".join(glob(f"{home}/python/lib/*.zip")),
        }
        self.driver = subprocess.Popen(
            ["python3", "-B", JOB],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
            env=os.environ | own,
            bufsize=0,
        )

    def write(self, number: int) -> None:
        """Run a job, and check its result."""
        assert self.driver.stdin
        assert self.driver.stdout
        self.driver.stdin.write(b"%d\n" % number)
        if not (answer := self.driver.stdout.readline().decode().strip()):
            raise RefusedError("the application has failed")
        if answer != str(sum(range(number, number + 1000))):
            self.wrong.append(f"a job has returned the wrong result {answer}")
            raise RefusedError(self.wrong[0])

    def close(self) -> None:
        """End the application."""
        stop_process(self.driver, STOP_SECONDS)
