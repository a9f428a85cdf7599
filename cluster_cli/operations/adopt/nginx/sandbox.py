"""Find copied nginx directives that write outside the sandbox (roles/nginx/templates/sandbox.conf.j2).

A takeover only reloads nginx, and the sandbox applies from the next start. So such a directive works at first.
"""

import posixpath
from collections.abc import Iterable, Iterator
from pathlib import PurePosixPath

from cluster_cli.operations.adopt.nginx.covered import LOGS
from cluster_cli.operations.adopt.nginx.directives import Directive
from cluster_cli.operations.adopt.source import Left

PREFIX = "/usr/share/nginx"  # Debian's nginx resolves relative paths from here
WRITABLE = ("/run", "/var/run", "/var/log/nginx", "/var/lib/nginx", "/dev")
PRIVATE = ("/tmp", "/var/tmp")  # noqa: S108
HOMES = ("/home", "/root")
NO_FILES = ("off", "on", "stderr", "syslog", "memory")
DROP_IN = "/etc/systemd/system/nginx.service.d/90-own.conf"


def outside_sandbox(lines: Iterable[Directive]) -> Iterator[Left]:
    """Yield a warning for each directive that writes to a directory that is read-only or hidden in the sandbox."""
    for line in lines:
        if (folder := written_folder(line)) and not any(map(folder.is_relative_to, WRITABLE)):
            settings = ", ".join(f"`{each}`" for each in ("[Service]", *allowing(folder)))
            why = (
                f"after its next restart, nginx runs in a sandbox in which it cannot write to {folder}, and may "
                f"not start; before `cluster up`, add the lines {settings} to {DROP_IN} on each node, and run "
                "`systemctl daemon-reload`"
            )
            yield Left(line.source, line.words, why)


def written_folder(line: Directive) -> PurePosixPath | None:
    """Return the directory that a directive writes to, or None. A path ends before its first variable."""
    names_file = line.name in LOGS or line.name.endswith("_store")
    if not line.args or not (names_file or line.name.endswith(("_cache_path", "_temp_path"))):
        return None
    fixed, variable, _ = line.args[0].partition("$")
    if not fixed or fixed.partition(":")[0] in NO_FILES:
        return None
    path = posixpath.join(PREFIX, fixed)
    return PurePosixPath(posixpath.normpath(posixpath.dirname(path) if names_file or variable else path))


def allowing(folder: PurePosixPath) -> list[str]:
    """Return the settings that let a service write to a directory (systemd.exec(5))."""
    if private := next(filter(folder.is_relative_to, PRIVATE), None):
        return [f"ReadWritePaths={private}", "PrivateTmp=no"]
    return [f"ReadWritePaths={folder}", *(["ProtectHome=read-only"] * any(map(folder.is_relative_to, HOMES)))]
