"""A group of tests: one process, and at most one lab at a time."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from enum import Enum


class When(Enum):
    """When a group runs. The members are in the order in which groups get a share of the time budget."""

    CHECK = "always, and it needs no nodes"
    CORE = "always"
    CHANGED = "if it has not passed with its own files as they are"
    DRILL = "like CHANGED, but only after a first pass in `make test-all`"
    NAMED = "only by name, because other groups contain its tests"


@dataclass(frozen=True)
class Group:
    """A group of tests.

    Attributes:
        name: The name, as KIND/NAME, or a single word for a check.
        about: One sentence about what the group shows.
        owns: The group's own files, as the entries of owners.yml describe them.
        tests: The files with the group's test functions.
        remove_nodes: Removes the group's nodes, if the process leaves them.
        needs: Programs that no package of Debian or PyPI has. A comment `# Needs: NAME` in a test names them.
            Like a drill, such a group runs in `make test` only after a first pass.
        is_heavy: Whether its lab keeps two processors busy. A comment `# Heavy: REASON` in an example says so,
            and runs.yml for a drill.
        is_long: Whether it belongs to the long run. All other groups make the release run.
    """

    name: str
    when: When
    argv: tuple[str, ...]
    about: str = ""
    owns: tuple[str, ...] = ()
    tests: tuple[str, ...] = ()
    env: Mapping[str, str] = field(default_factory=dict, hash=False)
    remove_nodes: Callable[[], None] = field(default=lambda: None, compare=False)
    needs: tuple[str, ...] = ()
    is_heavy: bool = False
    is_long: bool = False

    @property
    def kind(self) -> str:
        return self.name.partition("/")[0]

    @property
    def is_drill(self) -> bool:
        """Return whether the group runs all its faults, and takes no shortcuts."""
        return "CLUSTER_DRILL" in self.env
