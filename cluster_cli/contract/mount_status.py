"""The part of `cluster status` about the file systems that a service mounts with the role `mounts`."""

from collections.abc import Callable, Collection, Iterator
from functools import partial
from typing import TypedDict

from cluster_cli.base.counts import format_size
from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.host import Host
from cluster_cli.contract.limits import DISK_FULL_PERCENT
from cluster_cli.contract.status import QueryResults, Status, StatusProblem
from cluster_cli.contract.unknown import UNKNOWN
from cluster_cli.topology.model import Topology

MOUNTED, READ_ONLY, MISSING = "mounted", "read-only", "not mounted"
QUERY = "findmnt --noheadings --raw --bytes --output TARGET,SOURCE,SIZE,USE%,VFS-OPTIONS,FS-OPTIONS --mountpoint"


class MountRow(TypedDict):
    """A file system. `state` is "read-only" only if the kernel has made it so, after an error."""

    state: str
    device: str
    size: int
    percent: int


Part = dict[str, dict[str, MountRow]]  # by node, then by directory
Directories = Callable[[Topology, str], Collection[str]]


def describe_mount(directory: str, outcome: Outcome) -> MountRow:
    """Return the state of a directory, from the outcome of its node's query."""
    for words in reversed([line.split() for line in outcome.stdout.splitlines()]):
        if len(words) == 6 and words[0] == directory and words[2].isdigit():
            has_failed = "rw" in words[4].split(",") and {"ro", "emergency_ro"} & {*words[5].split(",")}
            state, percent = READ_ONLY if has_failed else MOUNTED, int(words[3].strip("%-") or 0)
            return {"state": state, "device": words[1], "size": int(words[2]), "percent": percent}
    return {"state": UNKNOWN if outcome.rc else MISSING, "device": "", "size": 0, "percent": 0}


def describe(part: str, directories: Directories, answers: QueryResults) -> Part:
    """Return the file systems of all nodes that have any."""
    return {
        node: {directory: describe_mount(directory, outcome) for directory in own}
        for node, outcome in answers.for_query(part).items()
        if (own := directories(answers.topology, node))
    }


def problems(part: Part) -> Iterator[StatusProblem]:
    """Yield the file systems that are missing, damaged or full."""
    for node, mounts in part.items():
        for directory, row in mounts.items():
            if row["state"] == MISSING:
                yield StatusProblem(f"{node}: {directory} is not mounted", "cluster up")
            elif row["state"] == READ_ONLY:
                text = f"{node}: {directory} has become read-only after an error"
                yield StatusProblem(text, f"cluster exec -n {node} 'journalctl -k -p err'")
            elif row["percent"] >= DISK_FULL_PERCENT:
                text = f"{node}: {directory} is {row['percent']} % full"
                yield StatusProblem(text, f"cluster exec -n {node} 'df -h'")


def rows(part: Part) -> Iterator[tuple[str, str]]:
    """Yield the rows for the table of `cluster status`."""
    for node, mounts in part.items():
        for directory, row in mounts.items():
            usage = f", {row['percent']} % of {format_size(row['size'])} used" if row["size"] else ""
            yield f"mount {node}", f"{directory} {row['state']}{usage}"


def mount_status(part: str, directories: Directories) -> Status[Part]:
    """Return the part of the status document with this key. `directories` returns a node's mount points."""

    def queries(topology: Topology, host: Host) -> dict[str, str]:
        own = " ".join(directories(topology, host.name))
        return {part: f"for path in {own}; do {QUERY} $path; done; true"} if own else {}

    status: Status[Part] = Status(
        part, queries, partial(describe, part, directories), lambda _, whole: problems(status.of(whole)), rows
    )
    return status
