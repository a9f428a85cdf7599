"""Describe where the repository is stored: in a directory, or in an S3 bucket."""

import os
from collections.abc import Mapping, Sequence
from typing import Protocol

from cluster_node.backup.s3 import Bucket
from cluster_node.backup.settings import Settings


class Location(Protocol):
    """The interface that the repository needs from its location.

    Attributes:
        options: Command-line options for restic.
        environment: Environment variables for restic.
        missing_hint: A hint that tells the user what to check if the repository has disappeared.
    """

    @property
    def options(self) -> Sequence[str]: ...

    @property
    def environment(self) -> Mapping[str, str]: ...

    @property
    def missing_hint(self) -> str: ...

    def has_repository(self) -> bool:
        """Return whether there is a repository. Raises RefusedError if the store does not respond."""

    def check_writable(self) -> None:
        """Raise RefusedError if the store does not accept writes."""


class LocalDirectory:
    """A repository location in a directory on this node. The directory can be a mount point."""

    options: Sequence[str] = ()
    environment: Mapping[str, str] = {}
    missing_hint = "is it mounted?"

    def __init__(self, path: str) -> None:
        self.path = path

    def has_repository(self) -> bool:
        """See Location."""
        return os.path.exists(os.path.join(self.path, "config"))

    def check_writable(self) -> None:
        """Do nothing: restic's own error message is clear enough if a directory is not writable."""


def get_location(settings: Settings) -> Location:
    """Return the location that the settings specify."""
    return Bucket(settings["store"], settings["s3"]) if settings.get("s3") else LocalDirectory(settings["store"])
