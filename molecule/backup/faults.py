"""Test backups to an S3 store while the store fails in different ways. This script runs on a backup node.

Every failed run must report its cause and add no backup to the list of backups. The next run must succeed.
"""

import configparser
import http.client
import json
import ssl
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import urlsplit

PROGRAM = ["python3", "-B", "/usr/local/lib/cluster/backup"]
SETTINGS, CREDENTIALS = Path("/etc/cluster/backup.json"), Path("/etc/cluster/backup-s3.ini")
AUTHORITY, OTHER_AUTHORITY = Path("/etc/cluster/backup-s3.pem"), Path("/etc/cluster/certificates/ca.pem")
S3 = json.loads(SETTINGS.read_text())["s3"]
STORE = urlsplit(S3["endpoint"])


def run_unit(task: str) -> None:
    """Start a backup task in the same way as its systemd timer. Raise CalledProcessError if the task fails."""
    subprocess.run(["systemctl", "start", f"cluster-backup@{task}:main.service"], check=True)


def backup_ids() -> list[str]:
    """Return the ids of all complete backups, without binary logs."""
    output = subprocess.run([*PROGRAM, "list"], stdout=subprocess.PIPE, check=True, text=True).stdout
    return [backup["id"] for backup in json.loads(output)["backups"] if backup["kind"] != "binlogs"]


def check_failure(command: str, error: str) -> None:
    """Run a command, and check that it fails with the message `error` and records that message."""
    result = subprocess.run([*PROGRAM, *command.split()], capture_output=True, text=True, check=False)
    print(result.stderr.strip())
    assert result.returncode == 1, result
    assert error in result.stderr, result
    state = json.loads(Path("/var/lib/cluster-backup/state.json").read_text())
    assert command == "init" or error in state["databases"]["main"]["copies"]["bad"]["why"]


@contextmanager
def replaced_text(file: Path, old: str, new: str) -> Iterator[None]:
    """Replace text in a file, and restore the file at the end. The owner of the file stays the same."""
    text = file.read_text()
    assert old in text, file
    file.write_text(text.replace(old, new))
    try:
        yield
    finally:
        file.write_text(text)


@contextmanager
def store_unreachable() -> Iterator[None]:
    """Block the route to the store, and restore it at the end."""
    route = f"{STORE.hostname}/32"
    subprocess.run(["ip", "route", "add", "unreachable", route], check=True)
    try:
        yield
    finally:
        subprocess.run(["ip", "route", "del", "unreachable", route], check=True)


@contextmanager
def bucket_quota(max_bytes: int) -> Iterator[None]:
    """Limit the bucket to a number of bytes, and remove the limit at the end."""
    set_quota(str(max_bytes))
    try:
        yield
    finally:
        set_quota("")


def set_quota(max_bytes: str) -> None:
    """Set the bucket's quota. This uses the native API of the store, OpenStack Swift, with the S3 access key."""
    key_id, key = read_access_key()
    context = ssl.create_default_context(cafile=S3["authority"])
    connection = http.client.HTTPSConnection(STORE.hostname or "", STORE.port, context=context)
    connection.request("GET", "/auth/v1.0", headers={"X-Auth-User": key_id, "X-Auth-Key": key})
    response = connection.getresponse()
    response.read()
    token = response.getheader("X-Auth-Token", "")
    headers = {"X-Auth-Token": token, "X-Container-Meta-Quota-Bytes": max_bytes}
    connection.request("POST", f"/v1/AUTH_{key_id.partition(':')[0]}/{S3['bucket']}", headers=headers)
    assert connection.getresponse().status == http.client.NO_CONTENT


def read_access_key() -> tuple[str, str]:
    """Return the id of the access key and the secret access key."""
    parser = configparser.RawConfigParser()
    parser.read(CREDENTIALS)
    return parser["default"]["aws_access_key_id"], parser["default"]["aws_secret_access_key"]


def main() -> None:
    subprocess.run(["systemctl", "stop", "cluster-backup.target"], check=True)
    # `binlogs` comes first: if a scheduled `binlogs` task is still running, starting that task waits for its end.
    for task in ("binlogs", "full", "incremental", "prove", "verify"):
        run_unit(task)
    before = backup_ids()
    assert len(before) > 1, before
    name, key = read_access_key()
    with replaced_text(CREDENTIALS, key, key[::-1]):
        check_failure("incremental:main", "the secret access key does not belong to the access key id")
    with replaced_text(AUTHORITY, AUTHORITY.read_text(), OTHER_AUTHORITY.read_text()):
        check_failure("incremental:main", "its certificate is not trusted")
    with store_unreachable():
        check_failure("incremental:main", "it does not answer")
    with bucket_quota(0):
        check_failure("incremental:main", "is full: its quota is used up")
    with replaced_text(SETTINGS, S3["bucket"], "none"):
        check_failure("full:main", "there is no bucket none")
    with replaced_text(SETTINGS, f"/{S3['bucket']}/m-backup", f"/{S3['bucket']}/elsewhere"):
        check_failure("init", "but one existed: was it removed?")
    assert backup_ids() == before
    run_unit("incremental")
    run_unit("prove")
    assert len(backup_ids()) == len(before) + 1
    journal = subprocess.run(["journalctl", "-u", "cluster-backup@*"], stdout=subprocess.PIPE, check=True).stdout
    assert b"incremental" in journal
    assert key.encode() not in journal
    subprocess.run(["systemctl", "start", "cluster-backup.target"], check=True)


if __name__ == "__main__":
    sys.exit(main())
