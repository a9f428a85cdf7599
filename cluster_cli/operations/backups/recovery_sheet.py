"""Write, parse and check the recovery sheet.

The sheet is a printable list of keys and instructions. With it, the data can be restored from the backups without
this machine, and even without the `cluster` command.
"""

import hashlib
import os
import re
from collections.abc import Iterator, Mapping
from datetime import UTC, datetime
from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.files import write_temporary
from cluster_cli.contract.secret_names import backup_repository
from cluster_cli.control.backup_nodes import backup_nodes
from cluster_cli.operations.backups.own_files import copy_hosts, fetch_bundle, recovery_key
from cluster_cli.operations.backups.s3 import Credentials, bucket_credentials
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.declared import get_or_create_secret
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.services.backup.own_files import FOLDER
from cluster_cli.topology.database_copies import backed_up_databases

SHEET = """\
Recovery sheet of {cluster}, printed {date}.
Anybody who has this sheet and a repository can read all data and passwords. Lock the sheet away, and keep it
separate from the repositories.

{nodes}
Each repository also contains the cluster's own files (topology, secrets, certificate authorities):
  recovery key   {recovery}

To check a key that you typed into FILE (the output must begin with the key's check value):

  tr -d '\\n' < FILE | sha256sum

To test the keys of a sheet that is saved in FILE against the current backups:

  cluster backup keys --check FILE

To manage nodes that still run, from a new machine that has `cluster` and an SSH key:

  cluster init NEWFOLDER --from USER@ADDRESS --recovery-sheet FILE
                                                                ADDRESS is a backup node; FILE is this sheet

To rebuild the cluster from a copy of a repository, on a new machine that has `cluster` and restic:

  cluster up NEWFOLDER --restore-from DIRECTORY --recovery-sheet FILE
                                                                DIRECTORY can also be sftp:USER@HOST:PATH or
                                                                s3:https://..., as above. FILE is this sheet;
                                                                without it, you are asked for the keys

{databases}"""
SHEET_WITHOUT_BACKUPS = """\
Recovery sheet of {cluster}, printed {date}.
Anybody who has this sheet and access to a node can read all passwords. Lock the sheet away.

Nodes with the cluster's own files (topology, secrets, certificate authorities):
{nodes}
  recovery key   {recovery}

To check a key that you typed into FILE (the output must begin with the key's check value):

  tr -d '\\n' < FILE | sha256sum

To manage the nodes from a new machine that has `cluster` and an SSH key that the nodes accept:

  cluster init NEWFOLDER --from USER@ADDRESS --recovery-sheet FILE
                                                                FILE is this sheet; without it, type the key

Without the `cluster` command: as root, copy the last file in {folder} from a node to COPY, then run:

  ansible-vault decrypt --vault-password-file FILE --output - COPY | tar -xz
                                                                FILE contains the recovery key. The topology is
                                                                extracted to cluster/, and all passwords and
                                                                certificate authorities to secrets.yml
"""
RESTIC_STEPS = """\
  export RESTIC_REPOSITORY=PATH RESTIC_PASSWORD_FILE=FILE       PATH is the repository, and FILE has its key;
                                                                over SSH: sftp:USER@HOST:PATH
  restic snapshots --tag whole                                  lists the backups. Their tags are database:NAME and
                                                                kind:KIND (full, incremental or binlogs). The tag
                                                                kind:restored marks a restore. Do not combine
                                                                backups from before and after a restore. If a
                                                                snapshot has a tag data:ID, its file is in the
                                                                snapshot ID, so give ID to `restic dump`
  restic dump --tag whole,kind:cluster latest /cluster.vault > cluster.vault
  ansible-vault decrypt --vault-password-file FILE --output - cluster.vault | tar -xz
                                                                FILE contains the recovery key. The topology is
                                                                extracted to cluster/, and all passwords and
                                                                certificate authorities to secrets.yml
  restic snapshots --tag whole,files:NAME                       lists the backups of the file set or store NAME
  restic dump ID /NAME.files.tar | tar -x                       extracts a full backup
  restic dump ID /NAME.changes.tar > changes.tar                a later backup has all changes since that one;
  tar -xOf changes.tar .cluster-deleted | xargs -0r rm -rf --   these two commands apply them
  tar -xf changes.tar --exclude .cluster-deleted
"""
BUCKET_STEPS = """\
  For a repository in a bucket, set RESTIC_REPOSITORY=s3:https://... and provide the credentials:
  export AWS_SHARED_CREDENTIALS_FILE=FILE                       a file with three lines: [default]
                                                                aws_access_key_id = ...
                                                                aws_secret_access_key = ...
  restic -o s3.region=REGION -o s3.bucket-lookup=LOOKUP --cacert FILE
                                                                start each restic command like this. REGION, LOOKUP
                                                                and the CA certificate to save in FILE are listed
                                                                with the backup node above
"""
ENGINE_STEPS = {
    "mariadb": """\
A machine with Debian 12, restic, mariadb-server and mariadb-backup is enough:

  mkdir 0 1
  restic dump FULL /DATABASE.full.xbstream | mbstream -x -C 0   FULL is the id of the last full backup
  mariabackup --prepare --target-dir=0
  restic dump INCREMENT /DATABASE.incremental.xbstream | mbstream -x -C 1
  mariabackup --prepare --target-dir=0 --incremental-dir=1      repeat the last two commands for each later
                                                                incremental backup, oldest first
  restic dump BINLOGS /DATABASE.binlogs.tar | tar -x -C LOGS    extract each later backup of binary logs into a
                                                                separate folder LOGS
  restic snapshots INCREMENT --json | grep -o 'meta:[^"]*' | cut -c6- | tr _- /+ | base64 -d
                                                                shows "position", a GTID; then start mariadbd
                                                                with the data directory 0
  mariadb-binlog --do-domain-ids=DOMAIN --start-position=POSITION LOGS/binlog.* | mariadb --binary-mode
                                                                run this for each folder LOGS, oldest first. Start
                                                                at the position where the previous folder ended.
                                                                DOMAIN is the first number of POSITION
""",
    "mysql": """\
A machine with Debian, restic and mysql-server of the same series is enough:

  mkdir 0
  restic dump FULL /DATABASE.full.tar | tar -x -C 0             FULL is the id of the last full backup;
                                                                then run: chown -R mysql: 0
  restic dump BINLOGS /DATABASE.binlogs.tar | tar -x -C LOGS    extract the last backup of binary logs before FULL,
                                                                and each later one, into separate folders LOGS
  mysqld --defaults-file=$PWD/0/cluster-backup.cnf --datadir=$PWD/0 --socket=$PWD/0/sock --user=mysql
         --skip-networking --gtid-mode=ON --enforce-gtid-consistency=ON --skip-log-bin
  mysqlbinlog --exclude-gtids=GTIDS LOGS/binlog.* | mysql --socket=$PWD/0/sock --binary-mode
                                                                run this for each folder LOGS, oldest first. GTIDS
                                                                is the result of SELECT @@gtid_executed on that
                                                                server, without line breaks
""",
}
NODE_LINE = re.compile(r"Backup node (\S+) \(")
KEY_LINE = re.compile(r"\s+(key|recovery key|access key id|secret access key)\s+(\S+)\s+check ([0-9a-f]{6})\b")
BUCKET_FIELD = re.compile(r"\s+(repository|region|bucket lookup)\s+(\S+)\s*$")
CERTIFICATE_LINE = re.compile(
    r"\s*(-----BEGIN CERTIFICATE-----|-----END CERTIFICATE-----|[A-Za-z0-9+/=]{4,76})\s*$"
)
RECOVERY_KEY = "recovery key"
CHECK_CHARACTERS = 6
UNKNOWN_NODE = "?"
OWN_FILES_KEY = ""  # in `Keys`, the recovery key is stored under this name instead of a node name
Keys = Mapping[str, str]  # repository keys by backup node, and the recovery key


def sheet_text(workspace: Workspace) -> str:
    """Return the text of the sheet, including the keys. Raises ClusterError if the secrets cannot be read."""
    if workspace.topology.backup is None:
        return sheet_without_backups(workspace)
    keys_by_node, credentials, rows = current_keys(workspace), bucket_credentials(workspace), []
    for host in backup_nodes(workspace):
        header = f"Backup node {host.name} ({host.address})\n  repository     {host.vars['backup_store']}"
        key = f"  key            {with_check_value(keys_by_node[host.name])}"
        rows.append(f"{header}\n{key}\n{credential_lines(credentials.get(host.name))}")
    return SHEET.format(
        cluster=workspace.topology.name,
        date=datetime.now(UTC).date().isoformat(),
        nodes="\n".join(rows),
        recovery=with_check_value(keys_by_node[OWN_FILES_KEY]),
        databases=manual_restore_text(
            {name: database.engine for name, database in backed_up_databases(workspace.topology).items()},
            buckets=bool(credentials),
        ),
    )


def sheet_without_backups(workspace: Workspace) -> str:
    """Return the sheet of a cluster without backup nodes."""
    hosts = copy_hosts(workspace)
    return SHEET_WITHOUT_BACKUPS.format(
        cluster=workspace.topology.name,
        date=datetime.now(UTC).date().isoformat(),
        nodes="\n".join(f"  {host.name:<14} {host.vars['ansible_user']}@{host.address}" for host in hosts),
        recovery=with_check_value(recovery_key(workspace)),
        folder=FOLDER,
    )


def credential_lines(credentials: Credentials | None) -> str:
    """Return the credentials for a bucket as lines, or "" if the repository is in a directory."""
    if credentials is None:
        return ""
    rows = [
        f"access key id  {with_check_value(credentials.key_id)}",
        f"secret access key  {with_check_value(credentials.secret)}",
        *([f"region         {credentials.region}"] if credentials.region else []),
        f"bucket lookup  {credentials.lookup}",
        *(["CA certificate of the store:"] if credentials.authority else []),
    ]
    return "".join(f"  {row}\n" for row in rows) + credentials.authority


def manual_restore_text(engines: Mapping[str, str], *, buckets: bool = False) -> str:
    """Return the part of the sheet that explains how to restore the databases by hand.

    Args:
        engines: The engine of each database.
        buckets: Whether any repository is in an S3 bucket.
    """
    by_engine = {
        engine: [name for name, other in engines.items() if other == engine] for engine in engines.values()
    }
    parts = [
        f"Databases that use {engine}: {', '.join(names)}. {ENGINE_STEPS[engine]}"
        for engine, names in by_engine.items()
    ]
    return "To restore without the `cluster` command, start with:\n\n" + "\n".join(
        [RESTIC_STEPS, *([BUCKET_STEPS] if buckets else []), *parts]
    )


def current_keys(workspace: Workspace) -> Keys:
    """Return the current repository keys and the recovery key. Missing keys are created."""
    paths, backups = workspace.paths, workspace.topology.backup
    secrets = Secrets.open(paths.secrets, paths.name)
    by_node = {
        host.name: get_or_create_secret(secrets, backup_repository(host.name)).value
        for host in (backup_nodes(workspace) if backups else ())
    }
    return {**by_node, OWN_FILES_KEY: recovery_key(workspace)}


def with_check_value(key: str) -> str:
    """Return a key followed by its check value, a short hash that reveals typing errors."""
    return f"{key}   check {check_value(key)}"


def check_value(key: str) -> str:
    """Return the first digits of the key's SHA-256 hash. They reveal almost nothing about the 256-bit key."""
    return hashlib.sha256(key.encode()).hexdigest()[:CHECK_CHARACTERS]


def typed_keys(key: str, recovery: str) -> Keys:
    """Return the repository key and the recovery key that the user typed. The repository's node is unknown."""
    return {UNKNOWN_NODE: key, OWN_FILES_KEY: recovery}


def sheet_recovery_key(text: str, where: str) -> str:
    """Return the recovery key in a sheet. Raises ClusterError (exit 2) if it is missing or mistyped."""
    if key := parse_keys(text, where).get(OWN_FILES_KEY):
        return key
    hint = "create a new sheet: cluster backup keys --print --write FILE"
    raise ClusterError("there is no recovery key on this sheet", where=where, hint=hint, code=Exit.USAGE)


def parse_keys(text: str, where: str) -> dict[str, str]:
    """Return the keys in a sheet, which may be incomplete. Raises ClusterError (exit 2) if a key is mistyped."""
    return {
        OWN_FILES_KEY if name == RECOVERY_KEY else node: value
        for node, name, value in parse_entries(text, where)
        if name in ("key", RECOVERY_KEY)
    }


def sheet_keys(text: str, where: str) -> Keys:
    """Return the keys in a sheet. Raises ClusterError (exit 2) if the sheet is incomplete or a key is mistyped."""
    by_node = parse_keys(text, where)
    if OWN_FILES_KEY not in by_node or len(by_node) == 1:
        raise ClusterError(
            "this is not a complete recovery sheet",
            where=where,
            why="a sheet needs a repository key and the recovery key, each followed by its check value",
            hint="create a new sheet: cluster backup keys --print --write FILE",
            code=Exit.USAGE,
        )
    return by_node


def sheet_credentials(text: str, where: str) -> dict[str, Credentials]:
    """Return the bucket credentials in a sheet, by backup node. Raises ClusterError if a key is mistyped."""
    by_node: dict[str, dict[str, str]] = {}
    for node, name, value in parse_entries(text, where):
        fields = by_node.setdefault(node, {})
        fields[name] = fields.get(name, "") + value if name == "certificate" else value
    return {
        node: Credentials(
            repository=fields["repository"],
            key_id=fields["access key id"],
            secret=fields["secret access key"],
            region=fields.get("region", ""),
            lookup=fields.get("bucket lookup", ""),
            authority=fields.get("certificate", ""),
        )
        for node, fields in by_node.items()
        if fields.keys() >= {"repository", "access key id", "secret access key"}
    }


def parse_entries(text: str, where: str) -> Iterator[tuple[str, str, str]]:
    """Yield (backup node, name, value) for each entry. Raises ClusterError (exit 2) if a key is mistyped."""
    node, in_certificate = "", False
    for number, line in enumerate(text.splitlines(), 1):
        if header := NODE_LINE.match(line):
            node = header[1]
        elif match := KEY_LINE.match(line):
            kind, key, digits = match.groups()
            if check_value(key) != digits:
                raise ClusterError(
                    f"the {kind} does not match its check value",
                    where=f"{where}:{number}",
                    why=f"its check value is {check_value(key)}, but the sheet has {digits}",
                    hint="compare each character; it is easy to confuse l and 1, O and 0, _ and -",
                    code=Exit.USAGE,
                )
            yield node, kind, key
        elif match := BUCKET_FIELD.match(line):
            yield node, match[1], match[2]
        elif (match := CERTIFICATE_LINE.match(line)) and (in_certificate or "-----BEGIN" in line):
            in_certificate = "-----END" not in line
            yield node, "certificate", f"{match[1]}\n"


def write_sheet(text: str, file: Path) -> None:
    """Write the sheet to a new private file. Raises ClusterError (exit 2) if the file exists."""
    try:
        temporary = write_temporary(file, text.encode())
        try:
            os.link(temporary, file)
        finally:
            temporary.unlink()
    except FileExistsError:
        raise ClusterError(
            "the file already exists", where=str(file), hint="choose another name", code=Exit.USAGE
        ) from None
    except OSError as error:
        raise ClusterError(
            "the sheet cannot be written",
            where=str(file),
            why=error.strerror or str(error),
            hint="choose another directory",
        ) from None


def sheet_problems(workspace: Workspace, sheet: Keys, credentials: Mapping[str, Credentials]) -> Iterator[str]:
    """Yield a message for each problem with a sheet.

    The sheet's keys are compared with the current keys. The sheet's recovery key must also decrypt the backups of
    the cluster's own files (topology, secrets and keys). `credentials` has the sheet's bucket credentials, by
    backup node.
    """
    for node, current in bucket_credentials(workspace).items() if workspace.topology.backup else ():
        if node not in credentials:
            yield f"the access key of {node}'s bucket is not on the sheet"
        elif credentials[node].repository != current.repository:
            yield f"the repository of {node} has moved to {current.repository}"
        elif credentials[node] != current:
            yield f"the access key of {node}'s bucket, or the CA certificate of its store, has changed"
    for node, key in current_keys(workspace).items():
        name = f"the key of {node}'s repository" if node else "the recovery key"
        if node not in sheet:
            yield f"{name} is not on the sheet"
        elif sheet[node] != key:
            yield f"{name} has changed"
    for host in copy_hosts(workspace):
        try:
            fetch_bundle(host, sheet[OWN_FILES_KEY])
        except ClusterError as error:
            yield f"{host.name}: {error.what}" + (f": {error.why}" if error.why else "")
