"""Define the stored form of a secret, which has one value, or two values during a rotation.

Every Ansible process imports this module, so it avoids pydantic, which is slow to import.
"""

from dataclasses import dataclass, field, fields, replace
from datetime import datetime
from typing import Any, Literal

Step = Literal["accept", "use", "drop"]
STEPS: tuple[Step, ...] = ("accept", "use", "drop")


@dataclass(frozen=True, kw_only=True)
class Secret:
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

    value: str = field(repr=False)
    made: str = ""
    number: int = 1
    step: Step | None = None
    other: str = field(default="", repr=False)

    def __post_init__(self) -> None:
        """Raise ValueError if a field is invalid. The message contains no values."""
        is_valid = {
            "value": isinstance(self.value, str) and self.value != "",
            "made": isinstance(self.made, str),
            "number": type(self.number) is int and self.number >= 1,
            "step": self.step in (None, *STEPS),
            "other": isinstance(self.other, str),
        }
        if invalid := [name for name, valid in is_valid.items() if not valid]:
            raise ValueError(f"invalid secret: check {', '.join(invalid)}")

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
            return replace(self, step="accept", other=new_value)
        if self.step == "accept":
            return replace(
                self, step="use", value=self.other, other=self.value, number=self.number + 1, made=timestamp
            )
        if self.step == "use":
            return replace(self, step="drop")
        return replace(self, step=None, other="")

    def to_dict(self) -> dict[str, Any]:
        """Return the fields to store. Fields that have their default value are left out."""
        return {item.name: value for item in fields(self) if (value := getattr(self, item.name)) != item.default}


def parse_secret(stored: Any) -> Secret:
    """Parse a stored secret, which is a map or just the value. Raises ValueError if it is neither."""
    try:
        return Secret(value=stored) if isinstance(stored, str) else Secret(**stored)
    except TypeError:
        raise ValueError("invalid secret: expected a string, or a map with `value` and no unknown keys") from None
