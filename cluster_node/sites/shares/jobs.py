"""The changes that one node makes for its site: copy the other site's files, or mark the files as its own."""

import fcntl
import http.client
import json
import os
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass

from cluster_node.base.copy_source import tls_context
from cluster_node.base.errors import RefusedError
from cluster_node.base.waiting import wait_for
from cluster_node.glusterfs.marks import Mark, read_mark, write_mark
from cluster_node.sites.record import Record
from cluster_node.sites.settings import SharePair
from cluster_node.sites.shares import decisions
from cluster_node.sites.shares.folders import LOCK, OWN, PARTIAL, SAVED
from cluster_node.sites.shares.mount import path_of
from cluster_node.sites.shares.relay import relay
from cluster_node.sites.shares.sender import MODULE, SILENT_SECONDS

CONNECT_SECONDS, ANSWER_SECONDS, LOCK_SECONDS = 2.0, 15.0, 10.0
INCOMPLETE, VANISHED = 23, 24  # exit codes of rsync; the second means that files were deleted while it ran
# rsync's messages about vanished files. If a file vanishes just before its attributes are read, it exits with 23.
ABOUT_VANISHED = re.compile(
    r"rsync: \[sender\] .*\((2|116)\)$|file has vanished|directory has vanished|rsync (error|warning): some files"
)
RSYNC = (
    "rsync",
    "--archive",
    "--no-devices",
    "--hard-links",
    "--sparse",
    "--xattrs",
    "--numeric-ids",
    "--modify-window=-1",  # compare nanoseconds, or a second change within the same second would be missed
    "--delete-delay",
    "--force",  # let a file replace a directory
    f"--timeout={SILENT_SECONDS}",
    f"--temp-dir={PARTIAL}",
    f"--exclude=/{OWN}",
    *(f"--filter=-x {space}.*" for space in ("trusted", "system", "security")),
)
IsWanted = Callable[[], bool]


@dataclass(frozen=True)
class Job:
    """A change to the files of this site: copy them from the other site, or mark them as its own.

    Attributes:
        record: The record that calls for the change.
        source: The node from which to copy the files; empty if this site marks its files as its own.
    """

    record: Record
    source: str = ""


def carry_out(pair: SharePair, job: Job, top: int, is_wanted: IsWanted) -> None:
    """Do a job in the mounted share `top`. Raises RefusedError or OSError."""
    with locked(top) as lock:
        own = read_mark(top)
        if job.source:
            mark = copy(pair, job, own, (top, lock), is_wanted)
        else:
            mark = decisions.writers_mark(own, job.record)
        if is_wanted() and mark != own:
            write_mark(top, mark)


@contextmanager
def locked(top: int) -> Iterator[int]:
    """Hold the lock of this site, and yield its descriptor."""
    with suppress(FileExistsError):
        os.mkdir(OWN, 0o700, dir_fd=top)
    # The owner of the share could have replaced the directory, or the lock, with a link to another place.
    own = os.open(OWN, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW, dir_fd=top)
    try:
        lock = os.open(LOCK, os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW, 0o600, dir_fd=own)
    finally:
        os.close(own)

    def take() -> bool:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return False
        return True

    try:
        wait_for(take, LOCK_SECONDS, "another node of this site is still copying", 0.05)
        yield lock
    finally:
        os.close(lock)


def copy(pair: SharePair, job: Job, own: Mark | None, descriptors: tuple[int, int], is_wanted: IsWanted) -> Mark:
    """Make the files of this site equal to those of the other site, and return their new mark."""
    began = time.time()
    with connected(pair, job) as (connection, source):
        if not decisions.may_copy(own, source, pair.other_site, job.record):
            raise RefusedError(f"{job.source} does not have the current files")
        saved = f"{SAVED}/{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime(began))}"
        prepare_folders(descriptors[0], saved)
        saves = decisions.may_have_own_files(own, source)
        options = ("--backup", f"--backup-dir={saved}") if saves else ()
        code, messages = run_rsync(options, connection, descriptors, is_wanted)
    if code not in ((0,) if job.record.moving else (0, VANISHED)):
        raise RefusedError(f"rsync from {job.source} failed: {messages or f'exit code {code}'}")
    # If a file has vanished at the source, rsync has left this site's version in place.
    return decisions.mark_after_copy(source, job.record, began, saving=saves and code == VANISHED)


@contextmanager
def connected(pair: SharePair, job: Job) -> Iterator[tuple[socket.socket, Mark]]:
    """Yield a connection to the source's rsync, and the mark of its files."""
    address, port = pair.addresses[job.source], pair.common["port"]
    context = tls_context(pair.common)
    with closing(http.client.HTTPSConnection(address, port, timeout=CONNECT_SECONDS, context=context)) as https:
        try:
            https.request("GET", f"/{pair.name}/files{'?final=1' if job.record.moving else ''}")
            https.sock.settimeout(ANSWER_SECONDS)
            response = https.getresponse()
            document = json.loads(response.read())
        except (OSError, ValueError, http.client.HTTPException) as error:
            raise RefusedError(f"{job.source} does not answer: {error}") from error
        if response.status != http.HTTPStatus.OK:
            raise RefusedError(f"{job.source} sends no files: {document['why']}")
        yield https.sock, Mark(**document)


def prepare_folders(top: int, saved: str) -> None:
    """Empty the directory for arriving files. Refuse if `saved` exists, or if its parent is a link."""
    partial, root = f"{path_of(top)}/{PARTIAL}", path_of(top)
    if os.path.islink(f"{root}/{SAVED}") or os.path.lexists(f"{root}/{saved}"):
        raise RefusedError(f"{saved} cannot be created")
    with suppress(FileNotFoundError):
        shutil.rmtree(partial)
    os.mkdir(partial, 0o700)


def run_rsync(
    options: Sequence[str], connection: socket.socket, descriptors: tuple[int, int], is_wanted: IsWanted
) -> tuple[int, str]:
    """Run rsync, and return its exit code and its first error.

    `descriptors` are those of the share and of the lock. rsync inherits the lock, so no other node can take the
    lock while an rsync process can still write.
    """
    near, far = socket.socketpair()
    with near, far, tempfile.TemporaryFile("w+", encoding="utf-8", errors="replace") as messages:
        process = subprocess.Popen(
            [*RSYNC, *options, f"rsync://other-site/{MODULE}/", "./"],
            cwd=path_of(descriptors[0]),
            env=os.environ | {"RSYNC_CONNECT_PROG": f"socat STDIO FD:{far.fileno()}"},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            stderr=messages,
            pass_fds=(far.fileno(), *descriptors),
            start_new_session=True,
        )
        far.close()
        relay(connection, near, lambda: is_wanted() and process.poll() is None)
        near.shutdown(socket.SHUT_WR)
        while process.poll() is None and is_wanted():  # it deletes files last
            time.sleep(0.02)
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        code = process.wait()
        messages.seek(0)
        return outcome(code, messages)


def outcome(code: int, messages: Iterable[str]) -> tuple[int, str]:
    """Return rsync's exit code and first error. The code is VANISHED if all errors are about deleted files."""
    error = next((line.strip()[:300] for line in messages if not ABOUT_VANISHED.match(line)), "")
    return VANISHED if code == INCOMPLETE and not error else code, error
