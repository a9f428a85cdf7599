"""Helpers for the backup node of a lab. They make and restore backups, and damage the node's repository."""

import base64
import json
import os
import shlex
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ..conftest import Stack
from .command import Done, cluster, kill_during_stage, wait_for
from .faults import injected_fault

# The CPU quota period in microseconds, the cores reserved for clients, and a core count that acts as "no limit".
PERIOD, SPARE_CORES, UNLIMITED_CORES = 100_000, 0.4, 64
WAIT_UNTIL_IDLE = (
    "until ! systemctl list-units --no-legend 'cluster-backup@*' | grep -q activating; do sleep 0.2; done"
)
SOCKET = "/var/lib/cluster-backup/scratch/main-look/0.sock"
FIND_SNAPSHOT = """
import base64, json, sys
for row in json.load(sys.stdin):
    for tag in row.get("tags") or []:
        if tag.startswith("meta:") and json.loads(base64.urlsafe_b64decode(tag[5:]))["id"] == sys.argv[1]:
            print(row["id"])
"""
FLIP_BIT = """
import sys
with open(sys.argv[1], "r+b") as file:
    file.seek(1000)
    byte = file.read(1)
    file.seek(1000)
    file.write(bytes([byte[0] ^ 1]))
"""
SMALL_DISK = """cp -a {0} {0}.big && mount -t tmpfs -o size=2g none {0} && cp -a {0}.big/. {0}/ && rm -rf {0}.big
chown mysql: {0} && chmod 700 {0} && mount -o remount,size=$(( $(du -sm {0} | cut -f1) + 32 ))m {0}"""
LARGE_DISK = "cp -a {0} {0}.big && umount {0} && rm -r {0} && mv {0}.big {0}"
DIGESTS = "sha256sum /srv/site/deep/page; tar -C / --sort=name --numeric-owner -c srv/site | sha256sum"
CREATE_SITE = f"""mkdir -p /srv/site/deep && head -c 300000 /dev/urandom > /srv/site/deep/page
chown mysql /srv/site/deep/page && chmod 604 /srv/site/deep/page && ln -sf deep/page /srv/site/link && {DIGESTS}"""
CHANGE_SITE = "echo spoiled > /srv/site/deep/page; rm /srv/site/link; echo new > /srv/site/other; "
# Overwrites data of a running server, and kills the server.
CORRUPT_DATA = """cd /var/lib/mysql && for name in ibdata1 shop/*.ibd; do
dd if=/dev/urandom of=$name bs=16k seek=3 count=60 conv=notrunc status=none; done
systemctl kill -s KILL {}"""
PURGE = """{0} -e 'FLUSH BINARY LOGS'
here() {{ {0} -BNe 'SHOW BINARY LOGS'; }}
until [ "$(here | wc -l)" = 1 ]; do
{0} -e "PURGE BINARY LOGS TO '$(here | tail -n 1 | cut -f1)'"; sleep 0.5; done"""
CHECK_FROM_BACKUP = (
    "python3 -I /usr/local/lib/cluster/exchanger look | grep -q '\"own\": true'"  # the data is from the backup
)
LARGEST_FILE = "$(find {0}/data -type f -printf '%s %p\\n' | sort -n | tail -1 | cut -d' ' -f2)"


@dataclass(frozen=True)
class Backups:
    """The backups of one database on one node."""

    stack: Stack
    node: str = "bak1"
    database: str = "main"
    store: str = "/srv/cluster-backup"
    client: str = "mariadb --no-defaults --skip-ssl"

    def cli(self, *args: str, code: int | None = 0) -> Done:
        """Run `cluster WORDS -C ...`, and check that it exits with `code`. If `code` is None, skip the check."""
        process = cluster(*args, "-C", self.stack.folder, timeout=600)
        assert code in (None, process.code), process
        return process

    def run_and_kill(self, stage: str, *args: str, after: float = 0.0) -> None:
        """Run `cluster WORDS -C ...`, and kill all its processes `after` seconds after `stage` has started."""
        assert kill_during_stage(stage, (*args, "-C", self.stack.folder), after), (
            f"the stage {stage} ended before the command was killed"
        )

    def run(self, *args: str) -> dict[str, Any]:
        """Wait for scheduled backups to finish, make a backup, and return the backup node's result."""
        self.stack.on(self.node, WAIT_UNTIL_IDLE, 300)
        process = self.cli("backup", "run", self.database, *args, "-o", "json")
        result: dict[str, Any] = process.json["runs"][0]["result"]
        return result

    def all(self) -> list[dict[str, Any]]:
        """Return all complete backups."""
        node_report = self.cli("backups", self.database, "-o", "json").json["nodes"][self.node]
        rows: list[dict[str, Any]] = node_report["databases"][self.database]["backups"]
        return rows

    def ids(self, *kinds: str) -> list[str]:
        """Return the ids of the backups of these kinds."""
        return [backup["id"] for backup in self.all() if not kinds or backup["kind"] in kinds]

    def query_scratch(self, sql: str) -> str:
        """Run SQL on the temporary server that `restore --to scratch` started, and return the output."""
        client = f"{self.client} -BN --socket={SOCKET}"
        return self.stack.on(self.node, f"echo {shlex.quote(sql)} | {client}")

    def state(self) -> dict[str, Any]:
        """Return the state file of the backup node."""
        text = self.stack.on(self.node, "cat /var/lib/cluster-backup/state.json")
        database_state: dict[str, Any] = json.loads(text)["databases"][self.database]
        return database_state

    def wait_for_binlogs(self, timestamp: float, seconds: float = 180) -> None:
        """Wait until a scheduled run has fetched all binary logs up to `timestamp`, a Unix time."""
        wait_for("a scheduled run to fetch the binary logs", lambda: self.last_fetch() > timestamp, seconds)

    def last_fetch(self) -> float:
        """Return the Unix time of the last successful fetch of binary logs, even if it found no new logs."""
        return float((self.state().get("binlogs", {}).get("good") or {}).get("at", 0))

    @contextmanager
    def timers_stopped(self) -> Iterator[None]:
        """Stop the backup timers for the duration of the block."""
        self.stack.on(self.node, f"systemctl stop cluster-backup.target; {WAIT_UNTIL_IDLE}", 300)
        try:
            yield
        finally:
            self.stack.on(self.node, "systemctl start cluster-backup.target")

    @contextmanager
    def with_separate_cores(self) -> Iterator[None]:
        """Limit each node to its share of this machine's cores, and remove the limits at the end."""
        engine, lab = self.stack.lab.engine, self.stack.lab.name
        names = [f"{lab}-{node}" for node in self.stack.workspace.topology.nodes]
        quota = PERIOD * (len(os.sched_getaffinity(0)) - SPARE_CORES) / len(names)
        for name in names:
            engine.run("update", "--cpu-period", str(PERIOD), "--cpu-quota", f"{quota:.0f}", name)
        try:
            yield
        finally:
            for name in names:
                # podman 4 cannot remove a limit, so set one that is never reached
                engine.run("update", "--cpu-quota", str(UNLIMITED_CORES * PERIOD), name)

    @contextmanager
    def rate_limited(self, megabytes: int) -> Iterator[None]:
        """Limit the read rate with the setting `megabytes_per_second`, and remove the limit at the end."""
        settings = "/etc/cluster/backup.json"
        current = json.loads(self.stack.on(self.node, f"cp -p {settings} /root/unbounded && cat {settings}"))
        text = shlex.quote(json.dumps(current | {"megabytes_per_second": megabytes}))
        self.stack.on(self.node, f"printf %s {text} > {settings}")
        try:
            yield
        finally:
            self.stack.on(self.node, f"cp -p /root/unbounded {settings}")

    @contextmanager
    def small(self) -> Iterator[None]:
        """Fill the disk of the repository for the duration of the block."""
        with self.timers_stopped():
            self.stack.on(self.node, SMALL_DISK.format(self.store), 120)
        try:
            with injected_fault(self.stack, "backup/main/disk-full", self.node):
                yield
        finally:
            with self.timers_stopped():
                self.stack.on(self.node, LARGE_DISK.format(self.store), 120)

    @contextmanager
    def away(self) -> Iterator[None]:
        """Hide the repository for the duration of the block, as if its disk were unmounted."""
        with self.timers_stopped():
            self.stack.on(self.node, f"cd {self.store} && mv config away && mv data data.away")
        try:
            yield
        finally:
            with self.timers_stopped():
                self.stack.on(self.node, f"cd {self.store} && mv away config && mv data.away data")

    @contextmanager
    def damaged(self, command: str) -> Iterator[None]:
        """Damage the repository with a command, and restore the repository at the end."""
        with self.timers_stopped():
            self.stack.on(
                self.node, f"cp -a {self.store} {self.store}.good; cp -a /etc/cluster/backup.key /root/key"
            )
            try:
                self.stack.on(self.node, command)
                yield
            finally:
                self.stack.on(
                    self.node,
                    f"rm -rf {self.store}; mv {self.store}.good {self.store}; "
                    "cp -a /root/key /etc/cluster/backup.key",
                )

    @property
    def server(self) -> str:
        """Return the systemd unit of the database server."""
        return "mysql" if self.client.startswith("mysql") else "mariadb"

    def corrupt_data(self, node: str) -> None:
        """Overwrite the data of a node, and kill its server."""
        self.stack.on(node, CORRUPT_DATA.format(self.server))

    def purge_binlogs(self, node: str) -> None:
        """Delete all binary logs of a node except the current file."""
        self.stack.on(node, PURGE.format(self.client))

    @contextmanager
    def sources_stopped(self, nodes: Sequence[str]) -> Iterator[None]:
        """Stop the backup source service on `nodes` during the block, so that nothing can be fetched."""
        for node in nodes:
            self.stack.on(node, "systemctl stop cluster-backup-source")
        try:
            yield
        finally:
            for node in nodes:
                self.stack.on(node, "systemctl start cluster-backup-source")

    def surviving_repository(self, folder: Path) -> str:
        """Return a repository that survives the loss of all nodes: the bucket, or a new copy in `folder`."""
        if self.store.startswith("s3:"):
            return self.store
        with self.timers_stopped():
            packed = self.stack.on(self.node, f"tar -c -C {self.store} . | base64 -w 0", 300)
        folder.mkdir()
        # The module tarfile is not used, because it has no safe extraction in Debian 12's Python.
        subprocess.run(["tar", "-x", "--no-same-owner", "-C", folder], input=base64.b64decode(packed), check=True)
        return str(folder)

    def restic(self, command: str) -> str:
        """Return a shell command that runs `command` with the node's restic environment."""
        home = "/var/lib/cluster-backup"
        variables = f"RESTIC_REPOSITORY={self.store} RESTIC_PASSWORD_FILE=/etc/cluster/backup.key HOME={home}"
        return f"runuser -u mysql -- env {variables} RESTIC_CACHE_DIR={home}/cache sh -c {shlex.quote(command)}"

    def forget_command(self, backup_id: str) -> str:
        """Return the command that removes one backup from the repository."""
        find = f"restic snapshots --json | python3 -c {shlex.quote(FIND_SNAPSHOT)} {backup_id}"
        return self.restic(f"{find} | xargs restic forget")

    def bit_flip_command(self) -> str:
        """Return the command that changes one bit of the repository's largest file."""
        path = LARGEST_FILE.format(self.store)
        return f"chmod u+w {path}; python3 -c {shlex.quote(FLIP_BIT)} {path}"

    def truncate_command(self) -> str:
        """Return the command that truncates the repository's largest file."""
        return f"chmod u+w {LARGEST_FILE.format(self.store)}; truncate -s -1000 {LARGEST_FILE.format(self.store)}"

    def compression_report(self) -> str:
        """Return a report of the duration and size of a full backup at each compression level of restic."""
        script = f"""restic snapshots --json --tag kind:full | python3 -c '
import json, sys
print(json.load(sys.stdin)[-1]["id"])' > /var/tmp/id
restic dump $(cat /var/tmp/id) /{self.database}.full.xbstream > /var/tmp/stream
for choice in off auto max; do
  began=$(date +%s.%N); restic -r /var/tmp/$choice init -q
  restic -r /var/tmp/$choice backup -q --compression $choice --stdin < /var/tmp/stream
  took=$(echo "$(date +%s.%N) $began" | awk '{{print $1 - $2}}')
  echo compression $choice: $took s, $(du -sm /var/tmp/$choice | cut -f1) MB
done; rm -rf /var/tmp/off /var/tmp/auto /var/tmp/max /var/tmp/stream"""
        return self.stack.on(self.node, self.restic(script), 600)
