"""Make, store and test backups. systemd timers and `cluster backup` run these commands.

  full|incremental DATABASE       back up a database's data files
  binlogs DATABASE                fetch binary logs
  prove DATABASE                  run a restore test: restore the latest backup, and compare all tables
  verify DATABASE                 read and check the whole repository
  restore DATABASE                restore to a separate directory, as specified in requests/DATABASE.json
  plan DATABASE < REQUEST         report what a restore would do
  serve DATABASE                  run a server on the restored files
  weigh DATABASE                  report the size of the restored files
  give DATABASE                   write the restored files to standard output as a tar archive
  discard DATABASE                delete the restored files
  find DATABASE                   search binary logs for statements, as specified in requests/DATABASE-find.json
  mark DATABASE < RESTORE         record that the database was restored, and begin a new series of backups
  files SET                       back up the nodes' files, or back up and test a service's snapshot
  files-full SET                  the same, but read all files instead of the changed ones
  files-before|files-undone SET   back up objects before a restore, or before it is undone
  files-forget SET                delete the backups that these two commands made
  files-verify SET                read the last backup of every node's files
  files-prove SET                 run a restore test of the last backup
  files-give SET NODE|ID          write a node's last backup, or the backup with this id, as a tar archive
  own < FILES                     store the encrypted files of the control machine, if they changed
  own-give [ID]                   print a stored version of the control machine's files
  list                            report all backups
  look                            report the states of database nodes
  init                            create the repository, or check its key

The form COMMAND:NAME is also accepted. Results are printed as JSON.

Exit codes:
  0   success
  1   the command failed
  2   the command line is wrong
  75  another process is running the same command
"""

import json
import os
import pwd
import sys
import time
import traceback
from collections.abc import Callable
from typing import Any

from cluster_node.backup import cluster_files, file_sets, moved_repository, restored_files, results, settings
from cluster_node.backup.commands import COMMANDS, DOWNLOAD_COMMANDS, RESULT_KINDS, list_backups, source_states
from cluster_node.backup.repository import Repository
from cluster_node.backup.settings import Settings
from cluster_node.backup.snapshot_proof import RestoreTestError
from cluster_node.base.errors import BusyError, RefusedError

ACCOUNT = "mysql"
EXIT_SUCCESS, EXIT_FAILURE, EXIT_USAGE, EXIT_BUSY = 0, 1, 2, 75


def main() -> int:
    """Run a command, and print its result."""
    args = [part for arg in sys.argv[1:2] for part in arg.split(":", 1)] + sys.argv[2:]
    node_settings = settings.load()
    if args == ["init"] and os.geteuid() == 0:
        moved_repository.take_ownership(node_settings, ACCOUNT)
    drop_privileges()
    command = resolve_command(node_settings, args)
    if command is None:
        print(__doc__, file=sys.stderr)
        return EXIT_USAGE
    try:
        result = command()
    except BusyError as error:
        print(f"not started: {error}", file=sys.stderr)
        return EXIT_BUSY
    except Exception as error:
        if not isinstance(error, RefusedError):
            traceback.print_exc()
        print(f"error: {format_error(error)}", file=sys.stderr)
        return EXIT_FAILURE
    if result is not None:
        print(json.dumps(result))
    return EXIT_SUCCESS


def drop_privileges() -> None:
    """If this process runs as root, switch to the account that owns the repository."""
    if os.geteuid() == 0:
        account = pwd.getpwnam(ACCOUNT)
        os.setgroups([])
        os.setgid(account.pw_gid)
        os.setuid(account.pw_uid)
        os.umask(0o077)


def resolve_command(node_settings: Settings, args: list[str]) -> Callable[[], Any] | None:
    """Return the function that executes a command line, or None if the command line is invalid."""
    match args:
        case ["init"]:
            return lambda: initialize(node_settings)
        case ["list"]:
            return lambda: list_backups(node_settings)
        case ["look"]:
            return lambda: source_states(node_settings)
        case ["own"]:
            return lambda: cluster_files.store(node_settings, Repository(node_settings))
        case ["own-give", *version_ids] if len(version_ids) < 2:
            return lambda: cluster_files.read(Repository(node_settings), *version_ids)
        case ["serve", name]:
            return lambda: restored_files.serve(settings.get_database(node_settings, name))
        case ["give", name]:
            return lambda: restored_files.send(settings.get_database(node_settings, name))
        case ["files-give", name, id_or_node]:
            return lambda: file_sets.send(Repository(node_settings), name, id_or_node, sys.stdout.buffer)
        case [command, name] if command in COMMANDS:
            return lambda: run_command(node_settings, command, name)
    return None


def initialize(node_settings: Settings) -> dict[str, bool]:
    """Create the repository, or check its key."""
    for file_set in node_settings["sets"]:
        results.watch(file_set["name"], "files", "proof")
    with settings.hold_lock("repository"):
        return {"begun": Repository(node_settings).open()}


def run_command(node_settings: Settings, command: str, name: str) -> dict[str, Any]:
    """Run a command for a database or a file set. If it fails, record the failure in the stored results."""
    target = (
        settings.get_file_set(node_settings, name)
        if command.startswith("files")
        else settings.get_database(node_settings, name)
    )
    started = time.monotonic()
    if command in DOWNLOAD_COMMANDS:
        moved_repository.refuse_if_awaiting_restore(name)
    try:
        result = COMMANDS[command](node_settings, target, Repository(node_settings))
    except BusyError:
        raise
    except Exception as error:
        if command in RESULT_KINDS:
            kind = "proof" if isinstance(error, RestoreTestError) else RESULT_KINDS[command]
            results.record_failure(name, kind, format_error(error))
        raise
    return {"verb": command, "database": name, "took": round(time.monotonic() - started, 2), **result}


def format_error(error: Exception) -> str:
    """Return the message of an error on one line. Errors other than RefusedError are marked as unexpected."""
    text = " ".join(str(error).split())
    return text if isinstance(error, RefusedError) else f"unexpected error: {type(error).__name__}: {text}"
