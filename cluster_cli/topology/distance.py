"""Define the settings that simulate the distance between a lab's sites."""

from typing import Annotated

from pydantic import Field, PlainSerializer

from cluster_cli.topology.base import Model
from cluster_cli.topology.fields import DurationRange, duration_text


class Distance(Model):
    """Packet delay and packet loss between nodes at different sites."""

    round_trip: Annotated[int, DurationRange("1ms", "1s"), PlainSerializer(duration_text)] = Field(
        description="Delay that is added to a round trip between two sites, such as `20ms`. Half of the delay is "
        "added in each direction."
    )
    loss: Annotated[float, Field(ge=0, le=50, strict=True)] = Field(
        default=0, description="Percentage of packets that are lost in each direction, such as `0.5`."
    )
