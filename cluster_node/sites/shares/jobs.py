"""Run the jobs of a site's leader: copy the other site's files, or mark the files as written by this site.

The mark is an attribute of the share that records which site wrote the files (cluster_node/glusterfs/marks.py).
"""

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
from cluster_node.sites.shares.folders import LOCK_FILE, PARTIAL_FOLDER, SAVED_FOLDER, SERVICE_FOLDER
from cluster_node.sites.shares.mount import descriptor_path
from cluster_node.sites.shares.relay import relay
from cluster_node.sites.shares.sender import IDLE_SECONDS, RSYNC_MODULE

CONNECT_SECONDS, REPLY_SECONDS, LOCK_SECONDS = 2.0, 15.0, 10.0
EXIT_INCOMPLETE, EXIT_VANISHED = 23, 24  # rsync's exit codes; 24 means that files were deleted during the transfer
# Matches rsync's messages about vanished files. The exit code alone is not enough: if a file vanishes just before
# its attributes are read, rsync exits with 23.
VANISHED_MESSAGE = re.compile(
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
    "--modify-window=-1",  # compare nanoseconds; otherwise, a further change in the same second would be missed
    "--delete-delay",
    "--force",  # let a file replace a directory
    f"--timeout={IDLE_SECONDS}",
    f"--temp-dir={PARTIAL_FOLDER}",
    f"--exclude=/{SERVICE_FOLDER}",
    *(f"--filter=-x {space}.*" for space in ("trusted", "system", "security")),
)
IsWanted = Callable[[], bool]


@dataclass(frozen=True)
class Job:
    """A change to this site's files: either copy them from the other site, or mark them as written by this site.

    Attributes:
        record: The record that requires the change.
        source: The node from which to copy the files. It is empty if the job only marks the files.
    """

    record: Record
    source: str = ""


def run_job(pair: SharePair, job: Job, root_fd: int, is_wanted: IsWanted) -> None:
    """Run a job. `root_fd` is the descriptor of the share's top directory. Raises RefusedError or OSError."""
    with hold_lock(root_fd) as lock:
        own_mark = read_mark(root_fd)
        if job.source:
            mark = copy_files(pair, job, own_mark, (root_fd, lock), is_wanted)
        else:
            mark = decisions.new_writer_mark(own_mark, job.record)
        if is_wanted() and mark != own_mark:
            write_mark(root_fd, mark)


@contextmanager
def hold_lock(root_fd: int) -> Iterator[int]:
    """Hold this site's lock, and yield the descriptor of the lock file."""
    with suppress(FileExistsError):
        os.mkdir(SERVICE_FOLDER, 0o700, dir_fd=root_fd)
    # Do not follow symbolic links, because the share's owner could have replaced the directory or the lock file.
    folder_fd = os.open(SERVICE_FOLDER, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW, dir_fd=root_fd)
    try:
        lock = os.open(LOCK_FILE, os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW, 0o600, dir_fd=folder_fd)
    finally:
        os.close(folder_fd)

    def try_lock() -> bool:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return False
        return True

    try:
        wait_for(try_lock, LOCK_SECONDS, "another node of this site is still copying", 0.05)
        yield lock
    finally:
        os.close(lock)


def copy_files(
    pair: SharePair, job: Job, own_mark: Mark | None, descriptors: tuple[int, int], is_wanted: IsWanted
) -> Mark:
    """Make this site's files equal to the other site's files, and return their new mark."""
    started_at = time.time()
    with connect_to_source(pair, job) as (connection, source):
        if not decisions.may_copy(own_mark, source, pair.other_site, job.record):
            raise RefusedError(f"{job.source} does not have the current files")
        backup_dir = f"{SAVED_FOLDER}/{time.strftime('%Y%m%dT%H%M%SZ', time.gmtime(started_at))}"
        prepare_folders(descriptors[0], backup_dir)
        must_save = decisions.may_have_own_files(own_mark, source)
        options = ("--backup", f"--backup-dir={backup_dir}") if must_save else ()
        code, messages = run_rsync(options, connection, descriptors, is_wanted)
    if code not in ((0,) if job.record.moving else (0, EXIT_VANISHED)):
        raise RefusedError(f"rsync from {job.source} failed: {messages or f'exit code {code}'}")
    # If a file vanished at the source during the run, rsync left this site's version of that file in place. So if
    # this run had to back up the files that it replaced, the next run must do so too.
    return decisions.mark_after_copy(source, job.record, started_at, saving=must_save and code == EXIT_VANISHED)


@contextmanager
def connect_to_source(pair: SharePair, job: Job) -> Iterator[tuple[socket.socket, Mark]]:
    """Yield a connection to the source's rsync daemon, and the mark of the source's files."""
    address, port = pair.addresses[job.source], pair.common["port"]
    context = tls_context(pair.common)
    with closing(http.client.HTTPSConnection(address, port, timeout=CONNECT_SECONDS, context=context)) as https:
        try:
            https.request("GET", f"/{pair.name}/files{'?final=1' if job.record.moving else ''}")
            https.sock.settimeout(REPLY_SECONDS)
            response = https.getresponse()
            document = json.loads(response.read())
        except (OSError, ValueError, http.client.HTTPException) as error:
            raise RefusedError(f"{job.source} does not answer: {error}") from error
        if response.status != http.HTTPStatus.OK:
            raise RefusedError(f"{job.source} refuses to send its files: {document['why']}")
        yield https.sock, Mark(**document)


def prepare_folders(root_fd: int, backup_dir: str) -> None:
    """Empty the directory for arriving files.

    Raises RefusedError if `backup_dir` exists or its parent is a link.
    """
    partial, root = f"{descriptor_path(root_fd)}/{PARTIAL_FOLDER}", descriptor_path(root_fd)
    if os.path.islink(f"{root}/{SAVED_FOLDER}") or os.path.lexists(f"{root}/{backup_dir}"):
        raise RefusedError(f"the directory {backup_dir} cannot be created")
    with suppress(FileNotFoundError):
        shutil.rmtree(partial)
    os.mkdir(partial, 0o700)


def run_rsync(
    options: Sequence[str], connection: socket.socket, descriptors: tuple[int, int], is_wanted: IsWanted
) -> tuple[int, str]:
    """Run rsync, and return its exit code and its first error.

    `descriptors` holds the file descriptors of the share and of the lock file. rsync inherits the lock, so no
    other node can take the lock while an rsync process can still write.
    """
    relay_end, rsync_end = socket.socketpair()
    with relay_end, rsync_end, tempfile.TemporaryFile("w+", encoding="utf-8", errors="replace") as messages:
        process = subprocess.Popen(
            [*RSYNC, *options, f"rsync://other-site/{RSYNC_MODULE}/", "./"],
            cwd=descriptor_path(descriptors[0]),
            env=os.environ | {"RSYNC_CONNECT_PROG": f"socat STDIO FD:{rsync_end.fileno()}"},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.DEVNULL,
            stderr=messages,
            pass_fds=(rsync_end.fileno(), *descriptors),
            start_new_session=True,
        )
        rsync_end.close()
        relay(connection, relay_end, lambda: is_wanted() and process.poll() is None)
        relay_end.shutdown(socket.SHUT_WR)
        while process.poll() is None and is_wanted():  # rsync deletes files after the transfer, so let it finish
            time.sleep(0.02)
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        code = process.wait()
        messages.seek(0)
        return parse_rsync_result(code, messages)


def parse_rsync_result(code: int, messages: Iterable[str]) -> tuple[int, str]:
    """Return rsync's exit code and first error. If only vanished files failed, the code is EXIT_VANISHED."""
    error = next((line.strip()[:300] for line in messages if not VANISHED_MESSAGE.match(line)), "")
    return EXIT_VANISHED if code == EXIT_INCOMPLETE and not error else code, error
