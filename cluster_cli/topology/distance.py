"""The simulated distance between the sites of a lab."""

from typing import Annotated

from pydantic import Field, PlainSerializer

from cluster_cli.topology.base import Model
from cluster_cli.topology.fields import Span, duration_text


class Distance(Model):
    """Delay and loss of packets between nodes at different sites."""

    round_trip: Annotated[int, Span("1ms", "1s"), PlainSerializer(duration_text)] = Field(
        description="Time that is added to a round trip between two sites, such as `20ms`. Each direction gets "
        "half of it."
    )
    loss: Annotated[float, Field(ge=0, le=50, strict=True)] = Field(
        default=0, description="Percentage of packets that are lost in each direction, such as `0.5`."
    )
