"""Copy all data with mariabackup, over TLS. The donor continues to work."""

import json
import os
import shutil
import subprocess
import threading
import time
from pathlib import Path
from typing import IO, Any

from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError
from cluster_node.base.mounts import is_mount_point
from cluster_node.base.mysql import SOCKET
from cluster_node.mariadb import gtid
from cluster_node.mariadb.rollback import roll_back
from cluster_node.replication import old_data, paths, service
from cluster_node.replication.copy_progress import report
from cluster_node.replication.follow import follow
from cluster_node.replication.mariadb.put_in_place import incoming, put_in_place
from cluster_node.replication.settings import Settings, read_settings

PORT = 4444
CHUNK = 1 << 20
OTHER_SECONDS = 120  # how long to wait for the other node to be ready
REPORT_SECONDS = 0.5
LOG = "/var/log/cluster-copy.log"
BACKUP = (
    "mariabackup", "--backup", "--skip-ssl", "--user=root", f"--socket={SOCKET}",
    "--stream=xbstream", "--parallel=2",
)  # fmt: skip
POSITION_FILES = "mariadb_backup_binlog_info", "xtrabackup_binlog_info"  # names in newer and older versions


def send(node: str) -> None:
    """Send all data of this node to another one, which waits for it. Raises RefusedError."""
    settings = read_settings()
    verify_certificate(settings)
    header = {"size": old_data.size(paths.DATA), "history": service.connect().value("SELECT @@gtid_binlog_state")}
    address = (
        f"OPENSSL:{settings.address(node)}:{PORT},{tls_options(settings, node)},retry={OTHER_SECONDS},interval=1"
    )
    with open(LOG, "w", encoding="utf-8") as log:
        line = subprocess.Popen(["socat", "-u", "STDIN", address], stdin=subprocess.PIPE, stderr=subprocess.PIPE)
        assert line.stdin
        assert line.stderr
        line.stdin.write(f"{json.dumps(header)}\n".encode())
        line.stdin.flush()
        backup = subprocess.Popen(BACKUP, stdout=line.stdin, stderr=log)
        line.stdin.close()
        errors = line.stderr.read().decode(errors="replace").strip()
        if line.wait() != 0:
            backup.kill()
            backup.wait()
            raise RefusedError(f"{node} does not receive the copy: {errors[-300:]}")
        if backup.wait() != 0:
            raise RefusedError(f"mariabackup failed: {last_lines(LOG)}")


def receive(donor: str, source: str) -> dict[str, Any]:
    """Replace the data of this node with a copy from the donor, and replicate from the source."""
    began, settings = time.monotonic(), read_settings()
    verify_certificate(settings)
    shutil.rmtree(incoming(), ignore_errors=True)
    os.makedirs(os.path.dirname(incoming()), mode=0o700, exist_ok=True)
    os.mkdir(incoming(), mode=0o700)
    history, count = receive_files(settings, donor)
    report(count, count, "preparing")
    prepare(donor)
    position = position_of(incoming())
    aside = put_in_place()
    report(count, count, "starting")
    service.start()
    set_position(position, history)
    follow(source)
    seconds = round(time.monotonic() - began, 1)
    report(count, count, "done")
    return {"bytes": count, "seconds": seconds, "aside": aside, "position": position}


def tls_options(settings: Settings, peer: str) -> str:
    """Return the options of socat for TLS. Each side checks that the certificate belongs to the expected node."""
    return (
        f"cert={settings.certificate}/cert.pem,key={settings.certificate}/key.pem,cafile={settings.authority},verify=1,"
        f"openssl-min-proto-version=TLS1.2,commonname={peer}"
    )


def verify_certificate(settings: Settings) -> None:
    """Raise RefusedError if this node's certificate is not valid. A failed handshake would not say why."""
    certificate = f"{settings.certificate}/cert.pem"
    try:
        run("openssl", "verify", "-CAfile", settings.authority, "-untrusted", certificate, certificate)
    except RefusedError as error:
        raise RefusedError(f"this node's certificate is not valid: {error}") from error


def last_lines(path: str) -> str:
    """Return the last lines of a log."""
    with open(path, encoding="utf-8", errors="replace") as handle:
        return "".join(handle.readlines()[-4:]).strip()


def receive_files(settings: Settings, donor: str) -> tuple[str, int]:
    """Receive the donor's files. Return the donor's history and the number of bytes. Raises RefusedError."""
    own = settings.address(settings.node)
    address = f"OPENSSL-LISTEN:{PORT},bind={own},reuseaddr,{tls_options(settings, donor)}"
    words = ["socat", "-u", f"{address},accept-timeout={OTHER_SECONDS}", "STDOUT"]
    line = subprocess.Popen(words, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    assert line.stdout
    errors = collect_errors(line)
    first = line.stdout.readline()
    if not first:
        line.wait()
        time.sleep(0.1)
        raise RefusedError(f"{donor} sent nothing: {b''.join(errors).decode(errors='replace').strip()[-300:]}")
    header = json.loads(first)
    if (free := shutil.disk_usage(incoming()).free) < header["size"] + old_data.RESERVE:
        line.kill()
        raise RefusedError(no_room(header["size"], free))
    unpack = subprocess.Popen(["mbstream", "-x", "-C", incoming()], stdin=subprocess.PIPE)
    assert unpack.stdin
    count = forward(line.stdout, unpack.stdin, header["size"])
    unpack.stdin.close()
    if unpack.wait() != 0 or line.wait() != 0 or not position_file(incoming()):
        raise RefusedError(f"the copy from {donor} stopped after {count} bytes")
    return header["history"], count


def collect_errors(line: subprocess.Popen[bytes]) -> list[bytes]:
    """Return a list to which a thread appends the error output of the process once the process ends."""
    errors: list[bytes] = []
    assert line.stderr
    threading.Thread(target=lambda stream: errors.append(stream.read()), args=(line.stderr,), daemon=True).start()
    return errors


def no_room(size: int, free: int) -> str:
    """Return the message for a copy of `size` bytes that does not fit into `free` bytes."""
    needed = size + old_data.RESERVE
    kept = paths.aside() if is_mount_point(paths.DATA) else f"{paths.DATA}.before-*"
    return (
        f"there is no room for the copy next to the existing data: {size >> 20} MB are expected, {free >> 20} MB "
        f"are free, {(needed - free >> 20) + 1} MB are missing. Next: free space for {incoming()}, or move "
        f"replaced data ({kept}) elsewhere"
    )


def forward(source: IO[bytes], target: IO[bytes], expected: int) -> int:
    """Copy a stream, and record the progress. Return the number of bytes."""
    count, last = 0, 0.0
    while chunk := source.read1(CHUNK):  # type: ignore[attr-defined]
        target.write(chunk)
        count += len(chunk)
        if time.monotonic() - last > REPORT_SECONDS:
            report(count, max(expected, count), "copying")
            last = time.monotonic()
    return count


def prepare(donor: str) -> None:
    """Make the received files consistent, and mark them as a copy that does not replicate yet."""
    run("mariabackup", "--prepare", f"--target-dir={incoming()}")
    if why := roll_back(incoming()):
        raise RefusedError(f"the copy cannot be prepared: {why}")
    mark = Path(incoming(), os.path.basename(paths.incomplete_copy_file()))
    mark.write_text(json.dumps({"donor": donor}), encoding="utf-8")


def position_file(folder: str) -> str | None:
    """Return the file in which mariabackup wrote the position; None if the copy is incomplete."""
    paths = (os.path.join(folder, name) for name in POSITION_FILES)
    return next((path for path in paths if os.path.exists(path)), None)


def position_of(folder: str) -> str:
    """Return a copy's position: column 3 of its position file (mariabackup's documentation, "Files Created")."""
    fields = Path(position_file(folder) or "").read_text(encoding="utf-8").split()
    return fields[2] if len(fields) > 2 else ""


def set_position(position: str, history: str) -> None:
    """Set the position and the history of a server that started with a copy."""
    server = service.connect()
    for statement in ("STOP SLAVE", "RESET SLAVE ALL", "RESET MASTER"):
        server.execute(statement)
    if position:
        server.execute("SET GLOBAL gtid_binlog_state = %s", history_at(history, position))
        server.execute("SET GLOBAL gtid_slave_pos = %s", position)


def history_at(history: str, position: str) -> str:
    """Return the GTID history (gtid_binlog_state) for a copy.

    Args:
        history: The donor's history when the copy began.
        position: The position of the copy. Its GTIDs must come last in the result.
    """
    last: dict[tuple[int, int], gtid.Gtid] = {}
    for each in (*gtid.parse(history), *gtid.parse(position)):
        last.pop((each.domain, each.server), None)
        last[each.domain, each.server] = each
    return ",".join(map(str, last.values()))
