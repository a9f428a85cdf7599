"""Clients that write small files to a share at both of its sites, and record each file that was acknowledged."""

import shlex
from collections.abc import Iterable
from dataclasses import dataclass, field
from itertools import count, pairwise

from ..conftest import Stack
from .command import wait_for
from .data_tier import WRITERS

MOUNT = "/srv/uploads"
CLIENTS = {"east": "east2", "west": "west2"}
RUNS = count()
# Each thread writes one file after another. A file's content is its own name. The result of each write is logged
# to `ledger`, a file on the node's local disk.
PROGRAM = """
import itertools, os, random, sys, threading, time
folder, site, ledger = sys.argv[1], sys.argv[2], open(sys.argv[3], "a", buffering=1)
def write(writer):
    for number in itertools.count():
        time.sleep(random.uniform(0, 6))
        name = f"{site}-{writer}-{number}"
        try:
            with open(f"{folder}/{name}", "w") as file:
                file.write(name)
                file.flush()
                os.fsync(file.fileno())
            ledger.write(f"{time.time()} {name} ok\\n")
        except OSError as error:
            ledger.write(f"{time.time()} {name} {error.errno}\\n")
for writer in range(int(sys.argv[4])):
    threading.Thread(target=write, args=(writer,)).start()
"""


@dataclass
class Writers:
    """The clients of one test. They write to a new directory."""

    stack: Stack
    name: str = field(default_factory=lambda: f"run-{next(RUNS)}")

    def start(self, active: str, sites: Iterable[str] = tuple(CLIENTS)) -> None:
        """Start the clients. The clients at the inactive site fail until that site accepts writes."""
        folder = f"{MOUNT}/writes/{self.name}"
        self.stack.on(CLIENTS[active], f"rm -rf {MOUNT}/writes; mkdir -p {folder}")
        for site in sites:
            argv = ["python3", "-c", PROGRAM, folder, site, f"/var/tmp/{self.name}", str(WRITERS)]
            start = f"systemd-run -q --collect --unit=writers {shlex.join(argv)}"
            self.stack.on(CLIENTS[site], f"systemctl stop writers; : > /var/tmp/{self.name}; {start}")
        self.wait_for_more(active)

    def stop(self, *sites: str) -> None:
        """Stop the clients of these sites."""
        for site in sites:
            self.stack.on(CLIENTS[site], "systemctl stop writers")

    def attempts(self, site: str) -> list[tuple[float, str, str]]:
        """Return the time, the file and the result of each attempt. The result is "ok", or an error number."""
        lines = self.stack.on(CLIENTS[site], f"cat /var/tmp/{self.name}").splitlines()
        return [(float(row[0]), row[1], row[2]) for row in map(str.split, lines) if len(row) == 3]

    def acknowledged(self, site: str) -> dict[str, float]:
        """Return the time at which each file of a site was acknowledged."""
        return {name: at for at, name, result in self.attempts(site) if result == "ok"}

    def wait_for_more(self, site: str, files: int = 20) -> None:
        """Wait until a site has acknowledged some more files."""
        goal = len(self.acknowledged(site)) + files
        wait_for(
            f"the site {site} to acknowledge more files", lambda: len(self.acknowledged(site)) >= goal, 60, every=1
        )

    def gap(self) -> float:
        """Return the longest time in which neither site acknowledged a file."""
        times = sorted(at for site in CLIENTS for at in self.acknowledged(site).values())
        return max(later - earlier for earlier, later in pairwise(times))

    def complete(self, site: str, root: str = MOUNT) -> set[str]:
        """Return the files of this run that exist at a site with the correct content."""
        listing = f"cd {root}/writes/{self.name} && grep -r '' ."
        rows = (line[2:].partition(":") for line in self.stack.on(CLIENTS[site], listing).splitlines())
        return {name for name, _, content in rows if name == content}
