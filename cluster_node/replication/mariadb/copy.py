"""Copy all data with mariabackup, over TLS. The donor (the sending node) keeps serving clients meanwhile."""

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
from cluster_node.replication.copy_progress import record_progress
from cluster_node.replication.follow import follow
from cluster_node.replication.mariadb.put_in_place import incoming_folder, put_in_place
from cluster_node.replication.settings import Settings, read_settings

PORT = 4444
CHUNK_BYTES = 1 << 20
PEER_WAIT_SECONDS = 120  # how long to wait for the other node to be ready
REPORT_SECONDS = 0.5
LOG = "/var/log/cluster-copy.log"
BACKUP_COMMAND = (
    "mariabackup", "--backup", "--skip-ssl", "--user=root", f"--socket={SOCKET}",
    "--stream=xbstream", "--parallel=2",
)  # fmt: skip
POSITION_FILES = "mariadb_backup_binlog_info", "xtrabackup_binlog_info"  # names in newer and older versions


def send(node: str) -> None:
    """Send all of this node's data to `node`, which must be waiting in `receive`. Raises RefusedError."""
    settings = read_settings()
    verify_certificate(settings)
    header = {
        "size": old_data.directory_size(paths.DATA),
        "history": service.connect().value("SELECT @@gtid_binlog_state"),
    }
    address = (
        f"OPENSSL:{settings.address(node)}:{PORT},{tls_options(settings, node)},"
        f"retry={PEER_WAIT_SECONDS},interval=1"
    )
    with open(LOG, "w", encoding="utf-8") as log:
        socat = subprocess.Popen(["socat", "-u", "STDIN", address], stdin=subprocess.PIPE, stderr=subprocess.PIPE)
        assert socat.stdin
        assert socat.stderr
        socat.stdin.write(f"{json.dumps(header)}\n".encode())
        socat.stdin.flush()
        backup = subprocess.Popen(BACKUP_COMMAND, stdout=socat.stdin, stderr=log)
        socat.stdin.close()
        errors = socat.stderr.read().decode(errors="replace").strip()
        if socat.wait() != 0:
            backup.kill()
            backup.wait()
            raise RefusedError(f"the copy could not be sent to {node}: {errors[-300:]}")
        if backup.wait() != 0:
            raise RefusedError(f"mariabackup failed: {last_lines(LOG)}")


def receive(donor: str, source: str) -> dict[str, Any]:
    """Replace this node's data with a copy from the node `donor`, then replicate from the node `source`."""
    started_at, settings = time.monotonic(), read_settings()
    verify_certificate(settings)
    shutil.rmtree(incoming_folder(), ignore_errors=True)
    os.makedirs(os.path.dirname(incoming_folder()), mode=0o700, exist_ok=True)
    os.mkdir(incoming_folder(), mode=0o700)
    history, byte_count = receive_files(settings, donor)
    record_progress(byte_count, byte_count, "preparing")
    prepare(donor)
    position = read_position(incoming_folder())
    old_data_dir = put_in_place()
    record_progress(byte_count, byte_count, "starting")
    service.start()
    set_position(position, history)
    follow(source)
    seconds = round(time.monotonic() - started_at, 1)
    record_progress(byte_count, byte_count, "done")
    return {"bytes": byte_count, "seconds": seconds, "aside": old_data_dir, "position": position}


def tls_options(settings: Settings, peer: str) -> str:
    """Return socat's TLS options. Each side checks that the peer's certificate belongs to the expected node."""
    return (
        f"cert={settings.certificate}/cert.pem,key={settings.certificate}/key.pem,cafile={settings.authority},"
        f"verify=1,openssl-min-proto-version=TLS1.2,commonname={peer}"
    )


def verify_certificate(settings: Settings) -> None:
    """Raise RefusedError if this node's certificate is invalid.

    Without this check, the TLS handshake would fail, and its error message would not say why.
    """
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
    """Receive the donor's files. Return the donor's GTID history and the byte count. Raises RefusedError."""
    own_address = settings.address(settings.node)
    address = f"OPENSSL-LISTEN:{PORT},bind={own_address},reuseaddr,{tls_options(settings, donor)}"
    args = ["socat", "-u", f"{address},accept-timeout={PEER_WAIT_SECONDS}", "STDOUT"]
    socat = subprocess.Popen(args, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    assert socat.stdout
    errors = collect_errors(socat)
    header_line = socat.stdout.readline()
    if not header_line:
        socat.wait()
        time.sleep(0.1)
        raise RefusedError(f"{donor} sent nothing: {b''.join(errors).decode(errors='replace').strip()[-300:]}")
    header = json.loads(header_line)
    if (free := shutil.disk_usage(incoming_folder()).free) < header["size"] + old_data.RESERVED_BYTES:
        socat.kill()
        raise RefusedError(no_space_message(header["size"], free))
    mbstream = subprocess.Popen(["mbstream", "-x", "-C", incoming_folder()], stdin=subprocess.PIPE)
    assert mbstream.stdin
    byte_count = copy_stream(socat.stdout, mbstream.stdin, header["size"])
    mbstream.stdin.close()
    if mbstream.wait() != 0 or socat.wait() != 0 or not position_file(incoming_folder()):
        raise RefusedError(f"the copy from {donor} stopped after {byte_count} bytes")
    return header["history"], byte_count


def collect_errors(socat: subprocess.Popen[bytes]) -> list[bytes]:
    """Return an empty list. When the process exits, a background thread appends its error output to the list."""
    errors: list[bytes] = []
    assert socat.stderr
    threading.Thread(target=lambda stream: errors.append(stream.read()), args=(socat.stderr,), daemon=True).start()
    return errors


def no_space_message(size: int, free: int) -> str:
    """Return the message for a copy of `size` bytes that does not fit into `free` bytes."""
    needed = size + old_data.RESERVED_BYTES
    old_data_dir = paths.aside_folder() if is_mount_point(paths.DATA) else f"{paths.DATA}.before-*"
    return (
        f"there is no room for the copy next to the existing data. The copy has about {size >> 20} MB, "
        f"{free >> 20} MB are free, and {(needed - free >> 20) + 1} MB more are needed. Next: free up space for "
        f"{incoming_folder()}, or move the data that earlier copies replaced ({old_data_dir}) elsewhere"
    )


def copy_stream(source: IO[bytes], target: IO[bytes], expected: int) -> int:
    """Copy a stream, and record the progress. Return the number of bytes."""
    byte_count, reported_at = 0, 0.0
    while chunk := source.read1(CHUNK_BYTES):  # type: ignore[attr-defined]
        target.write(chunk)
        byte_count += len(chunk)
        if time.monotonic() - reported_at > REPORT_SECONDS:
            record_progress(byte_count, max(expected, byte_count), "copying")
            reported_at = time.monotonic()
    return byte_count


def prepare(donor: str) -> None:
    """Make the received files consistent. Mark the copy as incomplete until this node starts to replicate."""
    run("mariabackup", "--prepare", f"--target-dir={incoming_folder()}")
    if reason := roll_back(incoming_folder()):
        raise RefusedError(f"the copy cannot be prepared: {reason}")
    marker = Path(incoming_folder(), os.path.basename(paths.incomplete_copy_file()))
    marker.write_text(json.dumps({"donor": donor}), encoding="utf-8")


def position_file(folder: str) -> str | None:
    """Return the file to which mariabackup wrote the position, or None if the copy is incomplete."""
    paths = (os.path.join(folder, name) for name in POSITION_FILES)
    return next((path for path in paths if os.path.exists(path)), None)


def read_position(folder: str) -> str:
    """Return a copy's position, from column 3 of its position file (mariabackup's manual, "Files Created")."""
    fields = Path(position_file(folder) or "").read_text(encoding="utf-8").split()
    return fields[2] if len(fields) > 2 else ""


def set_position(position: str, history: str) -> None:
    """Set the GTID position and the GTID history of a server that has just started with a copy."""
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
    latest: dict[tuple[int, int], gtid.Gtid] = {}
    for entry in (*gtid.parse(history), *gtid.parse(position)):
        latest.pop((entry.domain, entry.server), None)
        latest[entry.domain, entry.server] = entry
    return ",".join(map(str, latest.values()))
