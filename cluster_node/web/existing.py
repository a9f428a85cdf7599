"""Print, as JSON by site, what this node serves now that the first run with limits would take offline.

The argument is JSON with `root`, `copied`, `php_user` and `upstream` by site. The output has these keys by site:
    unverified: Why the certificate of the upstream would be refused, if the site does not verify it so far.
    unrecorded: The files that look like copies from `site`, if there is no record of the copies yet.
    writable: The scripts that PHP's account can write, if the site runs without the guard so far.
"""

import json
import os
import re
import socket
import ssl
import subprocess
import sys
from contextlib import suppress
from pathlib import Path
from typing import Any

RECORDS, PHP_CONFIG, GUARDS = "/var/lib/cluster-web", "/etc/cluster/php-fpm.conf", "/usr/local/lib/cluster/php"
DEFAULT_PAGE = b"<p>Served by <code>"


def find(root: str, *tests: str, user: str = "") -> "list[str]":
    """Return the names of the files below a directory that pass these tests of find(1)."""
    command = ["find", "-H", root, *tests, "-type", "f", "-printf", r"%P\0"]
    runuser = ["/usr/sbin/runuser", "-u", user, "--"] if user else []
    output = subprocess.run([*runuser, *command], capture_output=True, check=False, cwd="/").stdout
    return [os.fsdecode(name) for name in output.split(b"\0") if name]


def unrecorded_copies(site: str, root: str) -> "list[str]":
    """Return the files that have the owner and the mode of copies, unless the copies are recorded."""
    if os.path.exists(f"{RECORDS}/{site}.json"):
        return []
    foreign = ("-type", "d", "(", "!", "-uid", "0", "-o", "-name", ".git", ")", "-prune", "-o")
    names = find(root, "-xdev", *foreign, "-uid", "0", "-gid", "0", "-perm", "644")
    return [name for name in names if name != "index.html" or DEFAULT_PAGE not in Path(root, name).read_bytes()]


def writable_scripts(site: str, root: str, user: str) -> "list[str]":
    """Return the scripts that an account owns or can write, if the site's pool has no guard."""
    with suppress(FileNotFoundError):
        config = Path(PHP_CONFIG).read_text(encoding="utf-8")
        if f"[{site}.scripts]" in config and f"{GUARDS}/{site}.php" not in config:
            return find(root, "-name", "*.php", "(", "-user", user, "-o", "-writable", ")", user=user)
    return []


def is_unverified(upstream: "dict[str, Any]") -> bool:
    """Return whether the web server forwards to an upstream now, and does not verify its certificate."""
    if not upstream or not os.path.exists(upstream["config"]):
        return False
    blocks = re.split(r"server \{|<VirtualHost", Path(upstream["config"]).read_text(encoding="utf-8"))
    return any(upstream["url"] in it and not re.search("proxy_ssl_verify on|SSLProxyVerify", it) for it in blocks)


def certificate_faults(upstream: "dict[str, Any]") -> "list[str]":
    """Return why the certificate of an upstream is not valid; empty if it is, or if the upstream is down."""
    try:
        context = ssl.create_default_context(cafile=upstream["ca_file"])
        context.verify_flags &= ~ssl.VERIFY_X509_STRICT  # as the web servers
        with socket.create_connection((upstream["host"], upstream["port"]), 5) as connection:
            context.wrap_socket(connection, server_hostname=upstream["name"]).close()
    except OSError as error:
        return [error.verify_message] if isinstance(error, ssl.SSLCertVerificationError) else []
    return []


def main() -> None:
    """Print the JSON object that the module's docstring describes."""
    report = {
        name: {
            "unrecorded": unrecorded_copies(name, site["root"]) if site["copied"] else [],
            "unverified": certificate_faults(site["upstream"]) if is_unverified(site["upstream"]) else [],
            "writable": writable_scripts(name, site["root"], site["php_user"]) if site["php_user"] else [],
        }
        for name, site in json.loads(sys.argv[1]).items()
    }
    print(json.dumps(report))
