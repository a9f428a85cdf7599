"""A deliberate bug: a small change that breaks one promised behaviour of the product."""

from dataclasses import dataclass


@dataclass(frozen=True)
class Defect:
    """A defect, and the test that must fail because of it.

    Attributes:
        promise: The behaviour that the defect breaks.
        file: The path of the file in the checkout.
        old: The text to replace. The file contains it exactly once.
        new: Its replacement.
        group: The name of the test's group, which a change of `file` must select, or `unit FILE`.
        test: The name of the test function. The test must work without the tests that normally run before it.
        alone: Whether the defect is planted alone, because it would hide other defects of its group.
    """

    promise: str
    file: str
    old: str
    new: str
    group: str
    test: str
    alone: bool = False
