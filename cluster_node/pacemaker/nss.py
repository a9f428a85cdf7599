"""Put a certificate into a new NSS database, the only form that the quorum device and its clients read.

Usage: corosync-nss DATABASE NICKNAME CERTIFICATE_DIRECTORY AUTHORITY [OWNER]
"""

import os
import re
import shutil
import sys
from pathlib import Path

from cluster_node.base.commands import run


def main() -> None:
    """Replace the database."""
    database, nickname, own, authority, *owner = sys.argv[1:]
    os.umask(0o077)
    shutil.rmtree(database, ignore_errors=True)
    os.mkdir(database)
    run("certutil", "-N", "-d", f"sql:{database}", "--empty-password")
    roots = re.findall(
        r"-----BEGIN.*?END CERTIFICATE-----", Path(authority).read_text(encoding="ascii"), re.DOTALL
    )
    for number, root in enumerate(roots):  # there are two while the authority is being replaced
        run("certutil", "-A", "-a", "-d", f"sql:{database}", "-n", f"authority {number}", "-t", "CT,,", stdin=root)
    bundle, files = f"{database}/bundle.p12", ("-in", f"{own}/cert.pem", "-inkey", f"{own}/key.pem")
    run("openssl", "pkcs12", "-export", *files, "-name", nickname, "-passout", "pass:", "-out", bundle)
    run("pk12util", "-i", bundle, "-d", f"sql:{database}", "-W", "")
    os.unlink(bundle)
    for name in owner:
        run("chown", "-R", name, database)
