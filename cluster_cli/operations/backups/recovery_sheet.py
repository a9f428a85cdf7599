"""The recovery sheet: everything needed to restore the data without this machine, and even without this tool."""

import hashlib
import os
import re
from collections.abc import Iterator, Mapping
from datetime import UTC, datetime
from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.files import draft
from cluster_cli.contract.secret_names import backup_repository
from cluster_cli.operations.backups.nodes import backup_nodes
from cluster_cli.operations.backups.own_files import copy_hosts, fetch, recovery_key
from cluster_cli.operations.backups.s3 import Credentials, bucket_credentials
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.declared import value_of
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.services.backup.own_files import FOLDER
from cluster_cli.topology.database_copies import backed_up

SHEET = """\
Recovery sheet of {cluster}, printed {date}.
With this sheet and a repository, anybody can read all data and passwords: lock it away, apart from the
repositories.

{nodes}
The cluster's own files (topology, secrets, authorities), in each repository
  recovery key   {recovery}

To check it:  tr -d '\\n' < FILE | sha256sum       FILE has a typed key; the output must begin with its check
              cluster backup keys --check FILE    FILE is a saved sheet; tests its keys on the current backups

To continue on a new machine with cluster and an SSH key, while the nodes still run:

  cluster init NEWFOLDER --from USER@ADDRESS --recovery-sheet FILE
                                                                ADDRESS is a backup node; FILE is this sheet

To rebuild the cluster from a copy of a repository, on a new machine with cluster and restic:

  cluster up NEWFOLDER --restore-from DIRECTORY --recovery-sheet FILE
                                                                DIRECTORY can also be sftp:USER@HOST:PATH or
                                                                s3:https://..., as above. FILE is this sheet;
                                                                without it, you are asked for the keys

{databases}"""
SHEET_WITHOUT_BACKUPS = """\
Recovery sheet of {cluster}, printed {date}.
With it and access to a node, anybody can read all passwords: lock it away.

Nodes with the cluster's own files (topology, secrets, authorities):
{nodes}
  recovery key   {recovery}

To check it:  tr -d '\\n' < FILE | sha256sum       FILE has a typed key; the output must begin with its check

To continue on a new machine with cluster and an SSH key that the nodes accept:

  cluster init NEWFOLDER --from USER@ADDRESS --recovery-sheet FILE
                                                                FILE is this sheet; without it, type the key

Without cluster, copy the last file in {folder} from a node as root, then:

  ansible-vault decrypt --vault-password-file FILE --output - COPY | tar -xz
                                                                FILE has the recovery key; cluster/ has the
                                                                topology, secrets.yml all passwords and authorities
"""
COMMON = """\
  export RESTIC_REPOSITORY=PATH RESTIC_PASSWORD_FILE=FILE       PATH is the repository, and FILE has its key;
                                                                over SSH: sftp:USER@HOST:PATH
  restic snapshots --tag whole                                  lists the backups, tagged with database: and
                                                                kind: (full, incremental or binlogs). The kind
                                                                restored marks a restore: do not combine backups
                                                                from before and after it
  restic dump --tag whole,kind:cluster latest /cluster.vault > cluster.vault
  ansible-vault decrypt --vault-password-file FILE --output - cluster.vault | tar -xz
                                                                FILE has the recovery key; cluster/ has the
                                                                topology, secrets.yml all passwords and authorities
  restic dump --tag whole,files:NAME,node:NODE latest /NAME.files.tar | tar -x
                                                                extracts the file set NAME of a node
"""
IN_A_BUCKET = """\
  In a bucket: RESTIC_REPOSITORY=s3:https://... and, at the start of each restic command below,
  export AWS_SHARED_CREDENTIALS_FILE=FILE                       a file with three lines: [default]
                                                                aws_access_key_id = ...
                                                                aws_secret_access_key = ...
  restic -o s3.region=REGION -o s3.bucket-lookup=LOOKUP --cacert FILE
                                                                the values and the CA certificate in FILE are
                                                                listed with the backup node above
"""
COMMANDS = {
    "mariadb": """\
A machine with Debian 12, restic, mariadb-server and mariadb-backup is enough:

  mkdir 0 1
  restic dump FULL /DATABASE.full.xbstream | mbstream -x -C 0   FULL is the id of the last full backup
  mariabackup --prepare --target-dir=0
  restic dump INCREMENT /DATABASE.incremental.xbstream | mbstream -x -C 1
  mariabackup --prepare --target-dir=0 --incremental-dir=1      repeat both for each later incremental backup,
                                                                oldest first
  restic dump BINLOGS /DATABASE.binlogs.tar | tar -x -C LOGS    for each later backup of binary logs, into a
                                                                separate folder LOGS
  restic snapshots INCREMENT --json | grep -o 'meta:[^"]*' | cut -c6- | tr _- /+ | base64 -d
                                                                shows "position", a GTID; then start mariadbd
                                                                with the data directory 0
  mariadb-binlog --do-domain-ids=DOMAIN --start-position=POSITION LOGS/binlog.* | mariadb --binary-mode
                                                                for each folder LOGS, oldest first, starting at
                                                                the position where the previous one ended;
                                                                DOMAIN is the first number of POSITION
""",
    "mysql": """\
A machine with Debian, restic and mysql-server of the same series is enough:

  mkdir 0
  restic dump FULL /DATABASE.full.tar | tar -x -C 0             FULL is the id of the last full backup;
                                                                then run: chown -R mysql: 0
  restic dump BINLOGS /DATABASE.binlogs.tar | tar -x -C LOGS    for each later backup of binary logs and the last
                                                                earlier one, each into a separate folder LOGS
  mysqld --defaults-file=$PWD/0/cluster-backup.cnf --datadir=$PWD/0 --socket=$PWD/0/sock --user=mysql
         --skip-networking --gtid-mode=ON --enforce-gtid-consistency=ON --skip-log-bin
  mysqlbinlog --exclude-gtids=HAS LOGS/binlog.* | mysql --socket=$PWD/0/sock --binary-mode
                                                                for each folder LOGS, oldest first; HAS is the
                                                                result of SELECT @@gtid_executed on that server,
                                                                without its line breaks
""",
}
NODE = re.compile(r"Backup node (\S+) \(")
KEY = re.compile(r"\s+(key|recovery key|access key id|secret access key)\s+(\S+)\s+check ([0-9a-f]{6})\b")
BUCKET_FIELD = re.compile(r"\s+(repository|region|bucket lookup)\s+(\S+)\s*$")
CERTIFICATE = re.compile(r"\s*(-----BEGIN CERTIFICATE-----|-----END CERTIFICATE-----|[A-Za-z0-9+/=]{4,76})\s*$")
RECOVERY_KEY = "recovery key"
CHECK_CHARACTERS = 6
UNKNOWN = "?"
OWN_FILES_KEY = ""  # the dictionary key under which `Keys` has the recovery key
Keys = Mapping[str, str]  # repository keys by backup node, and the recovery key


def sheet(workspace: Workspace) -> str:
    """Return the sheet with the keys. Raises ClusterError if the secrets cannot be read."""
    if workspace.topology.backup is None:
        return sheet_without_backups(workspace)
    keys_by_node, credentials, rows = keys(workspace), bucket_credentials(workspace), []
    for host in backup_nodes(workspace):
        where = f"Backup node {host.name} ({host.address})\n  repository     {host.vars['backup_store']}"
        key = f"  key            {with_check(keys_by_node[host.name])}"
        rows.append(f"{where}\n{key}\n{credential_lines(credentials.get(host.name))}")
    return SHEET.format(
        cluster=workspace.topology.name,
        date=datetime.now(UTC).date().isoformat(),
        nodes="\n".join(rows),
        recovery=with_check(keys_by_node[OWN_FILES_KEY]),
        databases=databases(
            {name: database.engine for name, database in backed_up(workspace.topology).items()},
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
        recovery=with_check(recovery_key(workspace)),
        folder=FOLDER,
    )


def credential_lines(access: Credentials | None) -> str:
    """Return the credentials for a bucket as lines, or "" if the repository is in a directory."""
    if access is None:
        return ""
    rows = [
        f"access key id  {with_check(access.key_id)}",
        f"secret access key  {with_check(access.secret)}",
        *([f"region         {access.region}"] if access.region else []),
        f"bucket lookup  {access.lookup}",
        *(["authority of the store's certificate:"] if access.authority else []),
    ]
    return "".join(f"  {row}\n" for row in rows) + access.authority


def databases(engines: Mapping[str, str], *, buckets: bool = False) -> str:
    """Return the part of the sheet that explains how to restore the databases by hand.

    Args:
        engines: The engine of each database.
        buckets: Whether any repository is in an S3 bucket.
    """
    by_engine = {
        engine: [name for name, other in engines.items() if other == engine] for engine in engines.values()
    }
    parts = [
        f"Databases of {engine}: {', '.join(names)}. {COMMANDS[engine]}" for engine, names in by_engine.items()
    ]
    return "Without cluster, start with:\n\n" + "\n".join([COMMON, *([IN_A_BUCKET] if buckets else []), *parts])


def keys(workspace: Workspace) -> Keys:
    """Return the current repository keys and the recovery key. Missing keys are created."""
    places, backups = workspace.paths, workspace.topology.backup
    secrets = Secrets.open(places.secrets, places.name)
    by_node = {
        host.name: value_of(secrets, backup_repository(host.name)).value
        for host in (backup_nodes(workspace) if backups else ())
    }
    return {**by_node, OWN_FILES_KEY: recovery_key(workspace)}


def with_check(key: str) -> str:
    """Return a key with its check value, which reveals typing errors."""
    return f"{key}   check {check(key)}"


def check(key: str) -> str:
    """Return the first digits of the key's SHA-256. They reveal almost nothing about the 256-bit key."""
    return hashlib.sha256(key.encode()).hexdigest()[:CHECK_CHARACTERS]


def typed_keys(key: str, recovery: str) -> Keys:
    """Return the repository key and the recovery key that the user typed. The repository's node is unknown."""
    return {UNKNOWN: key, OWN_FILES_KEY: recovery}


def sheet_recovery_key(text: str, where: str) -> str:
    """Return the recovery key in a sheet. Raises ClusterError (exit 2) if it is missing or mistyped."""
    if key := all_keys(text, where).get(OWN_FILES_KEY):
        return key
    hint = "create a new one: cluster backup keys --print --to FILE"
    raise ClusterError("there is no recovery key on this sheet", where=where, hint=hint, code=Exit.USAGE)


def all_keys(text: str, where: str) -> dict[str, str]:
    """Return the keys in a sheet, even if some are missing. Raises ClusterError (exit 2) if a key is mistyped."""
    return {
        OWN_FILES_KEY if name == RECOVERY_KEY else node: value
        for node, name, value in entries(text, where)
        if name in ("key", RECOVERY_KEY)
    }


def sheet_keys(text: str, where: str) -> Keys:
    """Return the keys in a sheet. Raises ClusterError (exit 2) if it is incomplete, or if a key is mistyped."""
    by_node = all_keys(text, where)
    if OWN_FILES_KEY not in by_node or len(by_node) == 1:
        raise ClusterError(
            "this is not a complete recovery sheet",
            where=where,
            why="it needs the key of a repository and the recovery key, each followed by its check",
            hint="create a new one: cluster backup keys --print --to FILE",
            code=Exit.USAGE,
        )
    return by_node


def sheet_credentials(text: str, where: str) -> dict[str, Credentials]:
    """Return the bucket credentials in a sheet, by backup node. Raises ClusterError if a key is mistyped."""
    by_node: dict[str, dict[str, str]] = {}
    for node, name, value in entries(text, where):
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


def entries(text: str, where: str) -> Iterator[tuple[str, str, str]]:
    """Yield (backup node, name, value) of each line. Raises ClusterError (exit 2) if a key is mistyped."""
    node, inside = "", False
    for number, line in enumerate(text.splitlines(), 1):
        if header := NODE.match(line):
            node = header[1]
        elif row := KEY.match(line):
            kind, key, digits = row.groups()
            if check(key) != digits:
                raise ClusterError(
                    f"the {kind} does not match its check",
                    where=f"{where}:{number}",
                    why=f"its check is {check(key)}, but the sheet has {digits}",
                    hint="compare each character: l and 1, O and 0, _ and -",
                    code=Exit.USAGE,
                )
            yield node, kind, key
        elif row := BUCKET_FIELD.match(line):
            yield node, row[1], row[2]
        elif (row := CERTIFICATE.match(line)) and (inside or "-----BEGIN" in line):
            inside = "-----END" not in line
            yield node, "certificate", f"{row[1]}\n"


def write(text: str, file: Path) -> None:
    """Write the sheet to a new private file. Raises ClusterError (exit 2) if the file exists."""
    try:
        fresh = draft(file, text.encode())
        try:
            os.link(fresh, file)
        finally:
            fresh.unlink()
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


def faults(workspace: Workspace, sheet: Keys, credentials: Mapping[str, Credentials]) -> Iterator[str]:
    """Yield what is wrong with a sheet.

    Its keys are compared with the current ones, and the recovery key is tried.
    `credentials` has the bucket credentials in the sheet, by backup node.
    """
    for node, access in bucket_credentials(workspace).items() if workspace.topology.backup else ():
        if node not in credentials:
            yield f"the access key of {node}'s bucket is not on the sheet"
        elif credentials[node].repository != access.repository:
            yield f"the repository of {node} has moved: {access.repository}"
        elif credentials[node] != access:
            yield f"the access key of {node}'s bucket, or the CA certificate of its store, has changed"
    for node, key in keys(workspace).items():
        name = f"the key of {node}'s repository" if node else "the recovery key"
        if node not in sheet:
            yield f"{name} is not on the sheet"
        elif sheet[node] != key:
            yield f"{name} has changed"
    for host in copy_hosts(workspace):
        try:
            fetch(host, sheet[OWN_FILES_KEY])
        except ClusterError as error:
            yield f"{host.name}: {error.what}" + (f": {error.why}" if error.why else "")
