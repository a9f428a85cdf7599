"""Let a long drill run as several groups, so that an interruption or a failure repeats only one of them.

A comment `# Variants: A B` in a test module names them. The group `drill/MODULE` runs the first, and
`drill/MODULE-B` the second. Plain pytest runs all.
"""

import os
from collections.abc import Mapping

VARIABLE = "CLUSTER_VARIANT"


def chosen[T](variants: Mapping[str, T]) -> list[T]:
    """Return the variants that this run tests, of those that are given by name."""
    name = os.environ.get(VARIABLE)
    return [variants[name]] if name else list(variants.values())
