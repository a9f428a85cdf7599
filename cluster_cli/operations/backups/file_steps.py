"""Send a backup of files or objects to a node, and run the steps of its restore there."""

import subprocess
from contextlib import suppress
from threading import Thread
from typing import IO, Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.control.backup_nodes import BACKUP_PROGRAM
from cluster_cli.control.database.exchange import start_piped
from cluster_cli.nodes import ssh
from cluster_cli.nodes.step_result import parse_step_result

EXCHANGE_PROGRAM = "python3 -I /usr/local/lib/cluster/files-exchanger"
STEP_SECONDS = 24 * 3600.0  # a step can copy or delete a whole store
FINISH_SECONDS = 2.0  # how long to wait for the transfer to finish after the receiver has exited


def stream_backup(
    source: Host, name: str, backup_id: str, receiver: "subprocess.Popen[bytes]", errors: IO[bytes] | None = None
) -> None:
    """Stream a backup from a backup node to a process. Raises ClusterError if the sender or the receiver fails.

    Args:
        source: The backup node.
        name: The name of the file set.
        backup_id: The id of the backup.
        receiver: The process that reads the backup on its standard input.
        errors: The file to which the receiver's standard error goes, or None if it goes to a pipe.
    """
    sender = start_piped(source, f"{BACKUP_PROGRAM} files-give {name} {backup_id}", stdin=subprocess.DEVNULL)
    copier = Thread(target=forward, args=(sender, receiver), daemon=True)
    copier.start()
    # Wait for the receiver first, because it exits early if it refuses the files. At that time, the sender might
    # still be waiting for the repository.
    receiver.wait()
    copier.join(FINISH_SECONDS)
    if copier.is_alive():
        sender.kill()
    if receiver.returncode:
        if errors:
            errors.seek(0)
        output = errors or receiver.stderr
        raise restore_error(source, backup_id, output.read() if output else b"")
    if sender.wait():
        raise restore_error(source, backup_id, sender.stderr.read() if sender.stderr else b"")


def forward(sender: "subprocess.Popen[bytes]", receiver: "subprocess.Popen[bytes]") -> None:
    """Copy the sender's output to the receiver's input, until one of the processes exits."""
    assert sender.stdout
    assert receiver.stdin
    with suppress(BrokenPipeError):
        while chunk := sender.stdout.read(1 << 20):
            receiver.stdin.write(chunk)
        receiver.stdin.close()


def restore_error(source: Host, backup_id: str, output: bytes) -> ClusterError:
    """Return the error for a failed restore. The reason is the last line of `output` (a process's stderr)."""
    reason = output.decode(errors="replace").strip().split("\n")[-1]
    return ClusterError(
        f"backup {backup_id} could not be restored",
        where=source.name,
        why=reason,
        hint="existing files were not changed; for objects, run the same command again or use --undo",
    )


def run_step(host: Host, step: str, arguments: str) -> dict[str, Any]:
    """Run a step for a set (the first argument) on a node, and return its result. Raises ClusterError."""
    reply = ssh.run(host, f"{EXCHANGE_PROGRAM} {step} {arguments}", timeout=STEP_SECONDS)
    name = arguments.split()[0]
    hint = "fix the cause, and run the same command again"
    hint += f"; to undo the restore: cluster restore {name} --undo" if step in ("receive", "put") else ""
    if "python3: can't open file" in reply.err or "The result is printed as JSON" in reply.err:
        hint = "set up this node for restores: cluster up --only backup; then run the same command again"
    return parse_step_result(reply, f"{host.name}: step `{step}` failed", f"files {name}", hint)
