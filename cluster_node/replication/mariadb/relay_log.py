"""Read MariaDB's relay log, and apply it without the replication threads."""

import os
import re
import subprocess
import threading
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress

from cluster_node.replication import paths
from cluster_node.replication.mariadb.joined_log import joined

CLIENT_COMMAND = ("mariadb", "--no-defaults", "--skip-ssl", "--binary-mode")
GTID_EVENT = re.compile(rb"#\d{6} .*?\tGTID (\d+-\d+-\d+)")
QUERY_EVENT = re.compile(rb"#\d{6} .*?\tQuery")
BEGINNINGS = (b"START TRANSACTION", b"BEGIN", b"XA START")
END = re.compile(rb"(COMMIT|ROLLBACK)(/\*!\*/;)?$|XA PREPARE")


def files() -> list[str]:
    """Return the files of the relay log, in order."""
    try:
        with open(os.path.join(paths.DATA, "relay.index"), encoding="utf-8") as handle:
            names = [os.path.join(paths.DATA, line.strip()) for line in handle if line.strip()]
    except FileNotFoundError:
        return []
    return [name for name in names if os.path.exists(name)]


@contextmanager
def decoding(names: Sequence[str], option: str) -> Iterator["subprocess.Popen[bytes]"]:
    """Run mariadb-binlog on relay log files.

    Its check of the GTIDs is off, because it takes the start of a later binary log of the source for missing data.
    """
    command = ["mariadb-binlog", "--skip-gtid-strict-mode", option, "-"]
    read_end, write_end = os.pipe()

    def send() -> None:
        with suppress(BrokenPipeError), open(write_end, "wb") as pipe:
            pipe.writelines(joined(names))

    with subprocess.Popen(command, stdin=read_end, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as reader:
        os.close(read_end)
        threading.Thread(target=send, daemon=True).start()
        yield reader


def apply(position: str, names: Sequence[str]) -> str:
    """Apply relay log files, starting at `position`. Each transaction keeps its GTID. Return the error output."""
    if not names or not position:
        return ""
    with decoding(names, f"--start-position={position}") as reader:
        assert reader.stdout
        assert reader.stderr
        result = subprocess.run(
            CLIENT_COMMAND, stdin=reader.stdout, capture_output=True, text=True, errors="replace", check=False
        )
        reader.stdout.close()
        errors = reader.stderr.read().decode(errors="replace").strip()  # the last transaction may be incomplete
    return f"{result.stderr.strip()} {errors}".strip()


def last_transaction(names: Sequence[str]) -> str:
    """Return the GTID of the last complete transaction in relay log files, or "" if they have none."""
    for first in reversed(range(len(names))):  # a transaction can begin in an earlier file
        with decoding(names[first:], "--base64-output=decode-rows") as reader:
            if found := last_complete(reader.stdout or ()):
                return found
    return ""


def last_complete(lines: Iterable[bytes]) -> str:
    """Return the GTID of the last complete transaction in the output of mariadb-binlog.

    A statement such as CREATE TABLE is complete with its only event. Others have a beginning and an end.
    """
    begun = complete = b""
    has_beginning = False
    for line in lines:
        if match := GTID_EVENT.match(line):
            begun, has_beginning = match[1], False
        elif line.startswith(BEGINNINGS):
            has_beginning = True
        elif END.match(line) if has_beginning else QUERY_EVENT.match(line):
            complete = begun
    return complete.decode()
