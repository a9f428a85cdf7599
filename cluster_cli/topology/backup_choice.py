"""The field `backup` of an entry that stores data."""

from typing import Annotated

from pydantic import Field

BackupChoice = Annotated[
    bool | None,
    Field(
        description="Whether the data is backed up. Default: it is, if the topology has a section `backup`. "
        "With `true`, that section is required."
    ),
]
