"""Declare the software of a service, beyond the packages that every operating system has."""

import hashlib
import json
from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

from cluster_cli.topology.problems import FieldPath


class Pin(NamedTuple):
    """One build of a package of conda-forge, which a lab fetches."""

    name: str
    version: str
    build: str
    sha256: str


@dataclass(frozen=True)
class Software:
    """Packages that a service needs on some nodes. `cluster validate` refuses a node whose system lacks them.

    Attributes:
        path: The field that the problem is reported for, if another value or a repository helps. If it is empty,
            only another `release` helps.
        packages: The neutral name of the packages (see `Platform.packages` and `Platform.lacks`).
        title: The name of the software in the message.
        alternative: What else the user can do, other than choosing another system.
        consequence: What fails without the software, if the field does not tell.
    """

    path: FieldPath
    nodes: Sequence[str]
    packages: str
    title: str
    alternative: str = ""
    consequence: str = ""


@dataclass(frozen=True)
class Archive:
    """An archive that a role unpacks. The control machine fetches it.

    Attributes:
        source: A URL or an absolute path. If it is empty, `default_archive` in control/ROLE/software.py gets it.
            For software in several files, that module has `cached_files` instead.
    """

    role: str
    source: str
    version: str
    checksum: str

    @property
    def key(self) -> str:
        """The name of the archive in a bundle. It depends on the URL, because the name in the cache does."""
        digest = hashlib.sha256(json.dumps([self.source, self.checksum]).encode()).hexdigest()
        return f"{self.role} {self.version} ({digest[:8]})"


@dataclass(frozen=True)
class LabProgram:
    """A program that the control machine needs for a lab with the system `title`. `cluster doctor` looks for it.

    Attributes:
        package: The package that has the program; empty if Debian has none.
    """

    name: str
    title: str
    package: str = ""
