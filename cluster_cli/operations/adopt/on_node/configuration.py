"""Print the configuration of this machine and of its load balancers and databases, as JSON. It changes nothing.

The output has these keys:

name, time_zone, locale   The host name, the time zone and the locale of the machine.
addresses                 A pair [interface, address with prefix] for every address, except those of lo.
host_key                  The public SSH host key.
files                     For each program, the text of its configuration files by path. Included files follow
                          the file that includes them.
statuses                  The HTTP status of the last health check of each backend of haproxy.
"""

import csv
import json
import os
import re
import socket
import subprocess
from pathlib import Path

MAX_BYTES = 1 << 20
START = {
    "nginx": ("/etc/nginx/nginx.conf",),
    "keepalived": ("/etc/keepalived/keepalived.conf",),
    "mysql": ("/etc/my.cnf", "/etc/mysql/my.cnf"),
}
INCLUDES = {
    "nginx": r"^[^#\n]*?\binclude\s+([^;\s]+)\s*;",
    "keepalived": r"^\s*include\s+(\S+)",
    "mysql": r"^\s*!include(?:dir)?\s+(\S+)",
}
# Relative includes start in this directory. For other programs, they start in the directory of the including file.
RELATIVE_TO = {"nginx": "/etc/nginx"}


def output(*words: str) -> str:
    """Return the output of a program; empty if it fails or is missing."""
    try:
        return subprocess.run(words, capture_output=True, text=True, errors="replace", timeout=20).stdout
    except (OSError, subprocess.TimeoutExpired):
        return ""


def matching(program: str, folder: Path, pattern: str) -> "list[Path]":
    """Return the files that an include names: a file, a pattern, or a directory with option files."""
    path = Path(RELATIVE_TO.get(program, folder)) / pattern.strip("\"'")
    if path.is_dir():
        return sorted(path.glob("*.cnf" if program == "mysql" else "*"))
    return sorted(Path("/").glob(str(path).lstrip("/")))


def with_includes(program: str, path: Path, found: "dict[str, str]") -> None:
    """Add a file and all files that it includes. Files that are too large for a configuration are omitted."""
    if str(path) in found or not path.is_file() or path.stat().st_size > MAX_BYTES:
        return
    found[str(path)] = path.read_text(encoding="utf-8", errors="replace")
    for pattern in re.findall(INCLUDES[program], found[str(path)], re.MULTILINE):
        for included in matching(program, path.parent, pattern):
            with_includes(program, included, found)


def haproxy_files() -> "dict[str, str]":
    """Return the files that the running haproxy was started with; -f also accepts directories."""
    pid = output("systemctl", "show", "-p", "MainPID", "--value", "haproxy").strip()
    try:
        words = Path(f"/proc/{pid or 0}/cmdline").read_bytes().decode(errors="replace").split("\0")
    except OSError:
        words = []
    named = [words[i + 1] for i, word in enumerate(words[:-1]) if word == "-f"] or ["/etc/haproxy/haproxy.cfg"]
    paths = [each for name in map(Path, named) for each in (sorted(name.glob("*.cfg")) or [name])]
    return {str(path): path.read_text(encoding="utf-8", errors="replace") for path in paths if path.is_file()}


def statuses(configuration: "dict[str, str]") -> "dict[str, int]":
    """Return for each backend the HTTP status with which a healthy server answered its last health check.

    See haproxy's management guide, "show stat".
    """
    path = re.search(r"^\s*stats\s+socket\s+(/\S+)", "\n".join(configuration.values()), re.MULTILINE)
    try:
        with socket.socket(socket.AF_UNIX) as connection:
            connection.settimeout(5)
            connection.connect(path[1] if path else "/run/haproxy/admin.sock")
            connection.sendall(b"show stat\n")
            text = connection.makefile(encoding="utf-8", errors="replace").read()
    except OSError:
        return {}
    rows = csv.DictReader(text.removeprefix("# ").splitlines())
    return {row["pxname"]: int(row["check_code"]) for row in rows if row.get("check_status") == "L7OK"}


def files() -> "dict[str, dict[str, str]]":
    """Return the configuration files by program."""
    found: dict[str, dict[str, str]] = {"haproxy": haproxy_files()}
    for program, paths in START.items():
        found[program] = {}
        for path in paths:
            with_includes(program, Path(path), found[program])
    return found


def addresses() -> "list[list[str]]":
    """Return the addresses of all interfaces except lo."""
    return [
        [link["ifname"], f"{row['local']}/{row['prefixlen']}"]
        for link in json.loads(output("ip", "-j", "addr") or "[]")
        for row in link["addr_info"]
        if link["ifname"] != "lo" and row["scope"] == "global"
    ]


def report() -> "dict[str, object]":
    """Return the JSON document that this program prints."""
    key = Path("/etc/ssh/ssh_host_ed25519_key.pub")
    zone = os.path.realpath("/etc/localtime").partition("zoneinfo/")[2]
    lang = re.search(r"^LANG=(\S+)", output("cat", "/etc/default/locale", "/etc/locale.conf"), re.MULTILINE)
    return {
        "name": socket.gethostname(),
        "time_zone": zone or "Etc/UTC",
        "locale": lang[1].strip("\"'") if lang else "",
        "addresses": addresses(),
        "host_key": " ".join(key.read_text().split()[:2]) if key.exists() else "",
        "files": (found := files()),
        "statuses": statuses(found["haproxy"]),
    }


if __name__ == "__main__":
    print(json.dumps(report()))
