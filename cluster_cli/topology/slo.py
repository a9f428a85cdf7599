"""Define the topology's `slo` section, which sets the service level objectives for failures."""

from typing import Annotated, Literal

from pydantic import Field, PlainSerializer

from cluster_cli.topology.base import Model
from cluster_cli.topology.fields import HOUR, DurationRange, Milliseconds, TimeOfDay, duration_text

Weekday = Literal["mon", "tue", "wed", "thu", "fri", "sat", "sun"]
WEEK: tuple[Weekday, ...] = ("mon", "tue", "wed", "thu", "fri", "sat", "sun")


class DrillWindow(Model):
    """A maintenance window for drills, which are the failure tests that `cluster drill` runs.

    During the window, a drill on existing machines starts without asking for confirmation. A drill with --force
    asks even during the window.
    """

    days: Annotated[tuple[Weekday, ...], Field(min_length=1)] = Field(
        default=WEEK,
        description="Days on which the maintenance window starts. During this window, drills need no "
        "confirmation.",
    )
    start: TimeOfDay = Field(description="Start of the window, in `system.timezone`, or else in UTC.")
    span: Annotated[int, DurationRange("15m", "1d"), PlainSerializer(duration_text)] = Field(
        default=2 * HOUR, description="Length of the window."
    )


class Slo(Model):
    """Service level objectives, which limit how much a failure may affect clients."""

    outage: Milliseconds = Field(
        default=15_000,
        description="Longest acceptable outage during a drill. An outage is a period in which none of a client's "
        "requests succeeds.",
    )
    failed_requests: Annotated[float, Field(ge=0, le=100)] = Field(
        default=10, description="Maximum percentage of requests that may fail during a drill."
    )
    lost_writes: Annotated[int, Field(ge=0, strict=True)] = Field(
        default=0, description="Maximum number of acknowledged writes that may be lost."
    )
    drills: DrillWindow | None = Field(
        default=None,
        description="Maintenance window for `cluster drill`. Outside the window, a drill on existing machines "
        "asks you to confirm by typing the cluster's name. With `--force`, such a drill also asks during the "
        "window. Drills in a lab need no window and no confirmation.",
    )
