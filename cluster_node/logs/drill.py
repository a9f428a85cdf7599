"""The test client of logs in `cluster drill`. It logs numbered records, which every receiver must get."""

import subprocess
import syslog
from collections.abc import Sequence

from cluster_node.drill.entries import Store


class Entries(Store):
    """The records of a drill. The setting `folder` is the directory in which a receiver stores logs."""

    writers, pause = 1, 0.05

    def write(self, number: int) -> None:
        """Log a record."""
        syslog.openlog("cluster-drill")
        syslog.syslog(f"drill-{self.settings['mark']} {number}")

    def read(self, _numbers: Sequence[int]) -> list[int]:
        """Return the records that this receiver has stored."""
        search = ["grep", "-rahos", f"drill-{self.settings['mark']} [0-9][0-9]*", self.settings["folder"]]
        found = subprocess.run(search, capture_output=True, text=True, check=False).stdout
        return [int(line.split()[1]) for line in found.splitlines()]
