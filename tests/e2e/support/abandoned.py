"""Remove the labs that a killed test session left behind. Their names and subnets would block later sessions.

Each session locks a file in its temporary directory, and deletes the file when it ends. So an unlocked file marks
a session that was killed. Only labs whose topology is in the directory of such a session are removed.
"""

import fcntl
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from filelock import FileLock

from cluster_cli.providers.containers.engine import Engine
from cluster_cli.providers.containers.lab import Lab
from cluster_cli.providers.containers.plan import LAB_LABEL, TOPOLOGY_LABEL

SESSION_LOCK = "session.lock"


@contextmanager
def lab_session(folder: Path) -> Iterator[None]:
    """Clean up after killed sessions. Then mark `folder`, the temporary directory of this session, as in use."""
    with FileLock(folder.parent / "cleanup.lock"):  # several sessions start at the same time
        for path in folder.parent.glob(f"*/{SESSION_LOCK}"):
            if is_unlocked(path):
                remove_labs(path.parent)
                path.unlink(missing_ok=True)
        lock = (folder / SESSION_LOCK).open("w")
        fcntl.flock(lock, fcntl.LOCK_EX)
    with lock:
        yield
        (folder / SESSION_LOCK).unlink()


def is_unlocked(path: Path) -> bool:
    """Return whether a lock file exists and no process holds it."""
    try:
        with path.open() as file:
            fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
    except (BlockingIOError, FileNotFoundError):
        return False
    return True


def remove_labs(folder: Path) -> None:
    """Remove the labs whose topology is below a directory."""
    engine = Engine.detect("podman")
    labs = {(node.labels[LAB_LABEL], node.labels.get(TOPOLOGY_LABEL, "")) for node in engine.containers(LAB_LABEL)}
    for name, topology in sorted(labs):
        if Path(topology).is_relative_to(folder):
            print(f"removing the lab {name}, which a killed test session left behind")
            Lab(name, engine, {}, topology).down(lambda *_: None)
