"""Declare software that not every operating system has."""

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
        path: The field that the problem is reported for.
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
