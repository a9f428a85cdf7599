"""Base class and common types of the models."""

from typing import Annotated

from pydantic import BaseModel, ConfigDict, Field

from cluster_cli.topology.fields import NodeName

DEFAULT_USER = "admin"  # default of ssh.user
NodeList = Annotated[tuple[NodeName, ...], Field(min_length=1)]
Weight = Annotated[int, Field(ge=0, le=256, strict=True)]
Count = Annotated[int, Field(ge=1, le=100, strict=True)]


class Model(BaseModel):
    """A frozen model that rejects unknown keys.

    Pydantic does not build a schema for each model at import time. It builds them all as part of `Topology`.
    """

    model_config = ConfigDict(extra="forbid", frozen=True, hide_input_in_errors=True, defer_build=True)
