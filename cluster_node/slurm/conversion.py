"""Dump the accounting database before a new slurmdbd converts it. A conversion cannot be undone."""

import os
import re
import subprocess
import time
from pathlib import Path

from cluster_node.base.errors import RefusedError
from cluster_node.slurm.tools import DUMPS

CONFIG, AUTHORITY = Path("/etc/slurm/slurmdbd.conf"), "/etc/cluster/certificates/ca.pem"


def is_due() -> bool:
    """Return whether slurmdbd would convert the database. Raises RefusedError if it cannot tell."""
    done = subprocess.run(["/usr/sbin/slurmdbd", "-u"], capture_output=True, text=True, check=False)
    text = (done.stdout + done.stderr).strip()
    if "conversion needed" not in text.lower():
        raise RefusedError(f"slurmdbd cannot tell whether it must convert the database: {text[-300:]}")
    return "no conversion needed" not in text.lower()


def dump_if_due() -> str:
    """Write a dump if tables are about to be converted, and return its path. Raises RefusedError if that fails."""
    if not is_due():
        return ""
    config = dict(re.findall(r"(?m)^Storage(\w+)=(.*)$", CONFIG.read_text(encoding="utf-8")))
    path = DUMPS / time.strftime("%Y%m%dT%H%M%SZ.sql", time.gmtime())
    partial = DUMPS / "unfinished"
    login = [f"--{option}={config[option.title()]}" for option in ("host", "port", "user")]
    options = [f"--ssl-ca={AUTHORITY}", "--single-transaction", "--no-tablespaces", f"--result-file={partial}"]
    done = subprocess.run(
        ["mariadb-dump", "--no-defaults", *login, *options, config["Loc"]],
        env={**os.environ, "MYSQL_PWD": config["Pass"]},
        capture_output=True,
        text=True,
        check=False,
    )
    if done.returncode:
        partial.unlink(missing_ok=True)
        raise RefusedError(f"the accounting is not converted, because its dump failed: {done.stderr.strip()}")
    with partial.open("rb") as handle:
        os.fsync(handle.fileno())
        is_empty = not any(line.startswith(b"CREATE TABLE") for line in handle)
    if is_empty:
        partial.unlink()
        return ""
    return str(partial.rename(path))
