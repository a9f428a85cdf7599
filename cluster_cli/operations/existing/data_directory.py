"""The content of the data directory of a node's database server."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from shlex import quote

DIRECTORY = "/var/lib/mysql"
PROGRAM = Path(__file__).parent / "on_node" / "databases.py"


@dataclass(frozen=True)
class Data:
    """What a node reports about its database's data directory. on_node/databases.py describes the fields."""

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
    def foreign(self) -> bool:
        """Whether the directory has schemas that do not belong to a database managed by `cluster`."""
        return bool(self.schemas) and not self.joined

    @property
    def described(self) -> str:
        """The schemas with their sizes."""
        return ", ".join(f"{name} ({megabytes(size)})" for name, size in self.schemas.items())

    @property
    def aside(self) -> str:
        """The shell command that stops the server and moves its data aside.

        A mount point cannot be renamed. Instead, its content is moved to a subdirectory that the database server
        and state transfers ignore.
        """
        stop = f"systemctl stop {self.engine} && "
        if not self.mounted:
            return f"{stop}mv {self.directory} {self.directory}.old"
        folder = "cluster-aside" if self.engine == "mariadb" else ".cluster-aside"
        kept = f"{self.directory}/{folder}"
        return (
            f"{stop}mkdir -p -m 700 {kept}/old && find {self.directory} -mindepth 1 -maxdepth 1 "
            f"! -name {folder} ! -name lost+found -exec mv -t {kept}/old {{}} +"
        )


def question() -> str:
    """Return the shell command that prints what the data directory holds."""
    return f"python3 -I -c {quote(PROGRAM.read_text())}"


def answer(text: str) -> Data:
    """Parse the answer of a node. Raises ValueError if it is invalid."""
    return Data(**json.loads(text))


def megabytes(size: int) -> str:
    """Return a size in MB or kB."""
    return f"{size / 1_000_000:.0f} MB" if size >= 1_000_000 else f"{max(size, 0) / 1000:.0f} kB"
