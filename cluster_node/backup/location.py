"""The location of the repository: a directory, or a bucket of an S3 store."""

import os
from collections.abc import Mapping, Sequence
from typing import Protocol

from cluster_node.backup.s3 import Bucket
from cluster_node.backup.settings import Settings


class Location(Protocol):
    """What the repository needs from its location.

    Attributes:
        options: Command-line options for restic.
        environment: Environment variables for restic.
        if_missing: A hint that tells the user what to check if the repository has disappeared.
    """

    @property
    def options(self) -> Sequence[str]: ...

    @property
    def environment(self) -> Mapping[str, str]: ...

    @property
    def if_missing(self) -> str: ...

    def has_repository(self) -> bool:
        """Return whether there is a repository. Raises RefusedError if the store does not answer."""

    def check_writable(self) -> None:
        """Raise RefusedError if the store does not accept data."""


class Folder:
    """A directory of this node. It can be a mount point."""

    options: Sequence[str] = ()
    environment: Mapping[str, str] = {}
    if_missing = "is it mounted?"

    def __init__(self, path: str) -> None:
        self.path = path

    def has_repository(self) -> bool:
        """See Location."""
        return os.path.exists(os.path.join(self.path, "config"))

    def check_writable(self) -> None:
        """Do nothing: restic's own error message is clear enough if a directory is not writable."""


def location(settings: Settings) -> Location:
    """Return the location in the settings."""
    return Bucket(settings["store"], settings["s3"]) if settings.get("s3") else Folder(settings["store"])
