"""Define the stored form of a secret, which has one value, or two values during a rotation."""

from datetime import datetime
from typing import Annotated, Any, Literal

from pydantic import BaseModel, ConfigDict, Field

Step = Literal["accept", "use", "drop"]
STEPS: tuple[Step, ...] = ("accept", "use", "drop")


class Secret(BaseModel):
    """The value of a secret, and the state of its rotation.

    Attributes:
        value: The value to use.
        made: The time at which the value was created, in ISO 8601, or "" if it is unknown.
        number: The version of the value. It starts at 1 and increases with each rotation.
        step: The current step of a rotation, or None if there is no rotation.
        other: The second value during a rotation. In step "accept", it is the new value, which is accepted but not
            used yet. In step "use", it is the old value, which is still accepted. In step "drop", it is the old
            value, which is no longer accepted but is kept until no node has it.
    """

    model_config = ConfigDict(extra="forbid", frozen=True, strict=True, hide_input_in_errors=True)

    value: Annotated[str, Field(min_length=1, repr=False)]
    made: str = ""
    number: Annotated[int, Field(ge=1)] = 1
    step: Step | None = None
    other: Annotated[str, Field(repr=False)] = ""

    @property
    def accepted_values(self) -> dict[int, str]:
        """Return the accepted values by version number. The first one is the value to use."""
        second_value = {"accept": {self.number + 1: self.other}, "use": {self.number - 1: self.other}}
        return {self.number: self.value, **second_value.get(self.step or "", {})}

    @property
    def all_values(self) -> tuple[str, ...]:
        """Return all values that must stay secret."""
        return tuple(filter(None, (self.value, self.other)))

    def after_next_step(self, new_value: str, now: datetime) -> "Secret":
        """Return the secret after the next step of a rotation. Only the first step uses `new_value`."""
        timestamp = now.isoformat(timespec="seconds")
        if self.step is None:
            return self.model_copy(update={"step": "accept", "other": new_value})
        if self.step == "accept":
            changed = {"value": self.other, "other": self.value, "number": self.number + 1, "made": timestamp}
            return self.model_copy(update={"step": "use", **changed})
        if self.step == "use":
            return self.model_copy(update={"step": "drop"})
        return self.model_copy(update={"step": None, "other": ""})

    def to_dict(self) -> dict[str, Any]:
        """Return the fields to store. Fields that have their default value are left out."""
        return self.model_dump(exclude_defaults=True)


def parse_secret(stored: Any) -> Secret:
    """Parse a stored secret, which is a map or just the value. Raises ValueError if it is neither."""
    return Secret.model_validate({"value": stored} if isinstance(stored, str) else stored)
