"""Read and write the record of the secrets that this node belongs to. This program runs on the node.

Its source is sent to the node with a call appended. cluster_cli/security/secrets/identity.py defines the record.
"""

import json
import os
from pathlib import Path
from typing import Any

IDENTITY_FILE = Path("/var/lib/cluster/identity.json")
USER_AUTHORITY_FILE = Path("/etc/ssh/cluster_user_authority.pub")  # the role `ssh_trust` writes it on every node
IDENTITY_PREFIX = "cluster-identity "


def print_identity() -> None:
    """Print the record, which is null if it is missing or damaged, and the public keys of the SSH user CA."""
    try:
        record = dict(json.loads(IDENTITY_FILE.read_bytes()))
    except (FileNotFoundError, TypeError, ValueError):
        record = None
    lines = USER_AUTHORITY_FILE.read_text(errors="replace").splitlines() if USER_AUTHORITY_FILE.exists() else []
    authorities = [" ".join(line.split()[:2]) for line in lines if line.strip()]
    print(IDENTITY_PREFIX + json.dumps({"record": record, "authorities": authorities}), flush=True)


def write_identity(record: dict[str, Any]) -> None:
    """Replace the record."""
    IDENTITY_FILE.parent.mkdir(mode=0o700, exist_ok=True)
    temporary = IDENTITY_FILE.with_suffix(".new")
    with temporary.open("w", encoding="utf-8") as file:
        json.dump(record, file)
        file.flush()
        os.fsync(file.fileno())
    temporary.rename(IDENTITY_FILE)
