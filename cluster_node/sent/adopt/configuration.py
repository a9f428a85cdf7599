"""Print the configuration of this machine and of its load balancers and databases, as JSON.

This program changes nothing. Its output has these keys:

name, time_zone, locale   The host name, the time zone and the locale of the machine.
addresses                 A pair [interface, address with prefix] for every address, except those of lo.
host_key                  The public SSH host key.
files                     For each program, the text of its configuration files by path. Included files follow
                          the file that includes them.
edited                    The files of the haproxy package that somebody has edited.
"""

import json
import os
import re
import socket
from functools import partial
from pathlib import Path

from cluster_node import packages
from cluster_node.base import commands

MAX_BYTES = 1 << 20
MAIN_FILES = {
    "nginx": ("/etc/nginx/nginx.conf",),
    "keepalived": ("/etc/keepalived/keepalived.conf",),
    "mysql": ("/etc/my.cnf", "/etc/mysql/my.cnf"),
}
INCLUDES = {
    "nginx": r"(?:^|(?<=[\s;{}]))(?:#.*|include\s+([^;\s]+)\s*;)",
    "keepalived": r"^\s*include\s+(\S+)",
    "mysql": r"^\s*!include(?:dir)?\s+(\S+)",
}
# The base directory for relative includes. Programs that are not listed use the directory of the including file.
RELATIVE_TO = {"nginx": "/etc/nginx"}
command_output = partial(commands.command_output, seconds=20)


def included_files(program: str, folder: Path, pattern: str) -> "list[Path]":
    """Return the files that an include refers to. It can name a file, a pattern or a directory of option files."""
    path = Path(RELATIVE_TO.get(program, folder)) / pattern.strip("\"'")
    if path.is_dir():
        return sorted(path.glob("*.cnf" if program == "mysql" else "*"))
    return sorted(Path("/").glob(str(path).lstrip("/")))


def read_with_includes(program: str, path: Path, texts: "dict[str, str]") -> None:
    """Add a file and all files that it includes to `texts`. Files larger than MAX_BYTES are skipped."""
    if str(path) in texts or not path.is_file() or path.stat().st_size > MAX_BYTES:
        return
    texts[str(path)] = path.read_text(encoding="utf-8", errors="replace")
    for pattern in filter(None, re.findall(INCLUDES[program], texts[str(path)], re.MULTILINE)):
        for included in included_files(program, path.parent, pattern):
            read_with_includes(program, included, texts)


def haproxy_files() -> "dict[str, str]":
    """Return the files that the running haproxy was started with. Its option -f can also name a directory."""
    pid = command_output("systemctl", "show", "-p", "MainPID", "--value", "haproxy").strip()
    try:
        args = Path(f"/proc/{pid or 0}/cmdline").read_bytes().decode(errors="replace").split("\0")
    except OSError:
        args = []
    config_paths = [args[i + 1] for i, arg in enumerate(args[:-1]) if arg == "-f"] or ["/etc/haproxy/haproxy.cfg"]
    paths = [file for name in map(Path, config_paths) for file in (sorted(name.glob("*.cfg")) or [name])]
    return {str(path): path.read_text(encoding="utf-8", errors="replace") for path in paths if path.is_file()}


def edited_files() -> "list[str]":
    """Return the configuration files of the haproxy package whose content has changed, such as error pages."""
    return [path for path in packages.changed_config_files("haproxy") if Path(path).exists()]


def config_files() -> "dict[str, dict[str, str]]":
    """Return the configuration files by program."""
    by_program: dict[str, dict[str, str]] = {"haproxy": haproxy_files()}
    for program, paths in MAIN_FILES.items():
        by_program[program] = {}
        for path in paths:
            read_with_includes(program, Path(path), by_program[program])
    return by_program


def addresses() -> "list[list[str]]":
    """Return the addresses of all interfaces except lo."""
    return [
        [link["ifname"], f"{row['local']}/{row['prefixlen']}"]
        for link in json.loads(command_output("ip", "-j", "addr") or "[]")
        for row in link["addr_info"]
        if link["ifname"] != "lo" and row["scope"] == "global"
    ]


def report() -> "dict[str, object]":
    """Return the JSON document that this program prints."""
    key = Path("/etc/ssh/ssh_host_ed25519_key.pub")
    zone = os.path.realpath("/etc/localtime").partition("zoneinfo/")[2]
    lang = re.search(
        r"^LANG=(\S+)", command_output("cat", "/etc/default/locale", "/etc/locale.conf"), re.MULTILINE
    )
    return {
        "name": socket.gethostname(),
        "time_zone": zone or "Etc/UTC",
        "locale": lang[1].strip("\"'") if lang else "",
        "addresses": addresses(),
        "host_key": " ".join(key.read_text().split()[:2]) if key.exists() else "",
        "files": config_files(),
        "edited": edited_files(),
    }


if __name__ == "__main__":
    print(json.dumps(report()))
