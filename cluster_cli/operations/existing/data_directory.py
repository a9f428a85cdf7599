"""Query and describe the content of a node's database data directory."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from shlex import quote

from cluster_cli.base.node_programs import sent_script

DIRECTORY = "/var/lib/mysql"
PROGRAM = "sent.existing.databases"


@dataclass(frozen=True)
class DataDirectory:
    """What a node reports about its database's data directory. sent/existing/databases.py describes the fields."""

    directory: str = DIRECTORY
    mounted: bool = False
    free: int = 0
    engine: str = ""
    running: bool = False
    problem: str = ""
    joined: bool = False
    group: str = ""
    configured: bool = False
    schemas: Mapping[str, int] = field(default_factory=dict)
    local: Sequence[str] = ()
    bytes: int = 0

    @property
    def is_foreign(self) -> bool:
        """Whether the directory has schemas that do not belong to a database managed by `cluster`."""
        return bool(self.schemas) and not self.joined

    @property
    def schema_summary(self) -> str:
        """The names and sizes of the schemas, as text."""
        return ", ".join(f"{name} ({format_size(size)})" for name, size in self.schemas.items())

    @property
    def move_aside_command(self) -> str:
        """The shell command that stops the server and moves its data aside.

        If the data directory is a mount point, it cannot be renamed, so its content is moved to a subdirectory.
        The database server ignores that subdirectory. It is also ignored when all data is copied between nodes.
        """
        stop = f"systemctl stop {self.engine} && "
        if not self.mounted:
            return f"{stop}mv {self.directory} {self.directory}.old"
        folder = "cluster-aside" if self.engine == "mariadb" else ".cluster-aside"
        destination = f"{self.directory}/{folder}"
        return (
            f"{stop}mkdir -p -m 700 {destination}/old && find {self.directory} -mindepth 1 -maxdepth 1 "
            f"! -name {folder} ! -name lost+found -exec mv -t {destination}/old {{}} +"
        )


def report_command() -> str:
    """Return the shell command that prints what the data directory holds."""
    return f"python3 -I -c {quote(sent_script(PROGRAM))}"


def parse_report(text: str) -> DataDirectory:
    """Parse a node's output of `report_command`. Raises ValueError if the output is invalid."""
    return DataDirectory(**json.loads(text))


def format_size(size: int) -> str:
    """Format a number of bytes in MB or kB."""
    return f"{size / 1_000_000:.0f} MB" if size >= 1_000_000 else f"{max(size, 0) / 1000:.0f} kB"
