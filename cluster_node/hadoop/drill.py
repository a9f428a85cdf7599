"""The test client of HDFS in `cluster drill`. It drives Hadoop's client in roles/hadoop/files/Entries.java."""

import select
import subprocess
from collections.abc import Sequence

from cluster_node.base.commands import stop_process
from cluster_node.base.errors import RefusedError
from cluster_node.drill.entries import Settings, Store, UnconfirmedError

COMMAND = ("/usr/local/lib/cluster/hadoop-java", "/usr/local/lib/cluster/hadoop-client/Entries.java")
FOLDER = "/tmp/cluster-drill"  # noqa: S108 (in HDFS)
REPLY_SECONDS = 600.0  # the client repeats a request by itself until a NameNode is active


class Entries(Store):
    """One file for each entry. It counts after it was synced to the DataNodes' disks, and closed."""

    writers, pause = 1, 0.2

    def __init__(self, settings: Settings, turn: int) -> None:
        super().__init__(settings, turn)
        self.client = subprocess.Popen(
            [*COMMAND, FOLDER, settings["mark"]],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
            text=True,
        )

    def ask(self, request: str) -> list[str]:
        """Return the words of the client's answer. Raises RefusedError if it reports an error, or none in time."""
        assert self.client.stdin
        assert self.client.stdout
        print(request, file=self.client.stdin, flush=True)
        is_ready = select.select([self.client.stdout], [], [], REPLY_SECONDS)[0]
        if not (answer := self.client.stdout.readline() if is_ready else ""):
            raise RefusedError("Hadoop's client does not answer")
        if not answer.startswith("ok"):
            raise UnconfirmedError(answer)
        return answer.split()[1:]

    def write(self, number: int) -> None:
        """Create a file."""
        self.ask(f"write {number}")

    def read(self, _numbers: Sequence[int]) -> list[int]:
        """Return the entries whose files have the right content."""
        return [int(word) for word in self.ask("read")]

    def remove(self, _numbers: Sequence[int]) -> None:
        """Delete the files of all drills."""
        self.ask("remove")

    def close(self) -> None:
        """End the client."""
        stop_process(self.client, 5.0)
