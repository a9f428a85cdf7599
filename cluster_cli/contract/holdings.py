"""Declare what names or locates data or work, so that an edit of the topology cannot drop or hide it unasked.

`up` records the holdings on the nodes. The next run compares that record with the topology.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Literal

Value = str | int | tuple[str, ...]
SafeChange = Literal["none", "larger", "superset", "overlap"]


@dataclass(frozen=True)
class Loss:
    """What a run would drop, hide or end. `plan` names it first, and `up` asks.

    Attributes:
        name: The dotted path of the field, by which the user consents, such as "slurm.partitions.batch".
        text: What would happen, such as "6 jobs end".
        advice: How to avoid the loss, as an imperative.
        refused: Whether no consent lets the run continue.
    """

    name: str
    text: str
    advice: str = ""
    refused: bool = False


@dataclass(frozen=True)
class Locator:
    """A field that says where the data of a holding is, or how much of it there may be.

    Attributes:
        field: The dotted path of the field, below the holding's.
        value: Its effective value, with the default filled in.
        effect: What a harmful change does, such as "the files in the old directory are hidden".
        safe: The change that does no harm: to a `larger` number, to a tuple that has all old items (`superset`),
            or to a tuple that has one of them (`overlap`).
        refused: Whether a harmful change is refused, because the service would not work afterwards.
        advice: How to make the change without a loss, as an imperative.
        shown: The value as users write it, if that differs, such as "64m".
    """

    field: str
    value: Value
    effect: str
    safe: SafeChange = "none"
    refused: bool = False
    advice: str = ""
    shown: str = ""

    def __str__(self) -> str:
        return self.shown or (f"[{', '.join(self.value)}]" if isinstance(self.value, tuple) else str(self.value))

    def keeps(self, old: Value) -> bool:
        """Return whether the change from an old value to this one does no harm."""
        if isinstance(old, int) and isinstance(self.value, int) and self.safe == "larger":
            return self.value >= old
        if isinstance(old, tuple) and isinstance(self.value, tuple) and self.safe in ("superset", "overlap"):
            return (all if self.safe == "superset" else any)(item in self.value for item in old) or not old
        return self.value == old


@dataclass(frozen=True)
class Holding:
    """An entry of the topology that stands for data or work, such as a database, a bucket or a partition.

    Attributes:
        name: The dotted path of the entry, such as "databases.main.schemas.shop". Nodes store it, so keep it
            from one release to the next.
        removal: What happens if the entry is removed or renamed, such as "its keys are no longer served". It is
            empty if that does no harm.
    """

    name: str
    removal: str
    locators: tuple[Locator, ...] = ()


def losses_between(old: Iterable[Holding], new: Iterable[Holding]) -> Iterator[Loss]:
    """Yield what a change of the holdings loses. The parts of a removed holding are not named again."""
    current, before = {holding.name: holding for holding in new}, tuple(old)
    removed = {holding.name for holding in before if holding.name not in current and holding.removal}
    for holding in before:
        if holding.name in current:
            yield from moved(holding, current[holding.name])
        elif holding.name in removed and removed.isdisjoint(outer_names(holding.name)):
            yield Loss(holding.name, f"is removed or renamed, so {holding.removal}", "put the entry back")


def moved(old: Holding, new: Holding) -> Iterator[Loss]:
    """Yield a loss for each harmful change of a holding's locators."""
    earlier = {locator.field: locator for locator in old.locators}
    for locator in new.locators:
        if (was := earlier.get(locator.field)) and not locator.keeps(was.value):
            text = f"changes from {was} to {locator}, so {locator.effect}"
            yield Loss(f"{new.name}.{locator.field}", text, locator.advice or f"keep {was}", locator.refused)


def outer_names(name: str) -> list[str]:
    """Return the paths that contain a dotted path: "a" and "a.b" for "a.b.c"."""
    return [name[:index] for index, character in enumerate(name) if character == "."]
