"""Tell the user which machines and settings of a list are not carried over, and why."""

from collections.abc import Callable, Iterable, Sequence

from cluster_cli.base.caller import tell
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.machine_lists.machine import ListedMachine
from cluster_cli.topology.ranges import as_range

Report = Callable[[str], None]


def tell_note(line: str) -> None:
    """Report something in a list of machines that is not carried over as it is."""
    tell(f"note: {line}")


def not_carried(setting: str, why: str) -> str:
    """Return the note for a setting that the topology will not have."""
    return f"{setting} is not carried over: {why}"


def one_line(text: str) -> str:
    """Return text from a list with its control characters escaped, so that it is safe in a comment."""
    return "".join(char if char.isprintable() else repr(char)[1:-1] for char in text)


def note_lines(machines: Iterable[ListedMachine]) -> list[str]:
    """Return one line for each distinct note, with the names of all machines to which it applies."""
    names: dict[str, list[str]] = {}
    for machine in machines:
        for note in (f"left out: {machine.left_out}",) if machine.left_out else dict.fromkeys(machine.notes):
            names.setdefault(note, []).append(machine.name)
    return [one_line(f"{', '.join(shortened(group))}: {note}") for note, group in names.items()]


def shortened(names: list[str]) -> list[str]:
    """Return consecutively numbered names as a range, if they are many."""
    try:
        return as_range(names) if len(names) > 10 else names
    except ValueError:  # too many for one range
        return names


def usable_machines(source: str, machines: Sequence[ListedMachine], report: Report) -> list[ListedMachine]:
    """Report the notes, and return the machines that are not left out. Raises ClusterError if all are left out."""
    usable = [machine for machine in machines if not machine.left_out]
    if machines and not usable:
        raise ClusterError(
            f"no machine of {source} can become a node",
            why="; ".join(note_lines(machines)),
            hint="correct that file, or write the nodes into the topology by hand",
            code=Exit.USAGE,
        )
    for line in note_lines(machines):
        report(line)
    return usable
