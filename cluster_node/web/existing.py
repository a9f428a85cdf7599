"""Print, as JSON by site, what this node serves now that the first run with limits would take offline.

The argument is JSON with `root`, `copied` and `php_user` by site. The output has these keys by site:
    unrecorded: The files that look like copies from `site`, if there is no record of the copies yet.
    writable: The scripts that PHP's account can write, if the site runs without the guard so far.
"""

import json
import os
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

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


def main() -> None:
    """Print the JSON object that the module's docstring describes."""
    report = {
        name: {
            "unrecorded": unrecorded_copies(name, site["root"]) if site["copied"] else [],
            "writable": writable_scripts(name, site["root"], site["php_user"]) if site["php_user"] else [],
        }
        for name, site in json.loads(sys.argv[1]).items()
    }
    print(json.dumps(report))
