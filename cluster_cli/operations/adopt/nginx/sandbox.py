"""Find the directives in the new topology that make nginx write outside its systemd sandbox.

Such a directive works at first, but fails after nginx restarts. When `cluster` takes nginx over, it reloads nginx
without restarting it. The sandbox (roles/nginx/templates/sandbox.conf.j2) takes effect only at the next start.
"""

import posixpath
from collections.abc import Iterable, Iterator
from pathlib import PurePosixPath

from cluster_cli.operations.adopt.nginx.covered import LOGS
from cluster_cli.operations.adopt.nginx.directives import Directive
from cluster_cli.operations.adopt.source import ReviewNote

PREFIX = "/usr/share/nginx"  # Debian's nginx resolves relative paths from here
WRITABLE_DIRS = ("/run", "/var/run", "/var/log/nginx", "/var/lib/nginx", "/dev")
PRIVATE_TMP_DIRS = ("/tmp", "/var/tmp")  # noqa: S108
HOME_DIRS = ("/home", "/root")
NON_FILE_TARGETS = ("off", "on", "stderr", "syslog", "memory")
DROP_IN = "/etc/systemd/system/nginx.service.d/90-own.conf"


def sandbox_warnings(lines: Iterable[Directive]) -> Iterator[ReviewNote]:
    """Yield a warning for each directive that writes to a directory that is read-only or hidden in the sandbox."""
    for line in lines:
        if (folder := output_directory(line)) and not any(map(folder.is_relative_to, WRITABLE_DIRS)):
            settings = ", ".join(f"`{setting}`" for setting in ("[Service]", *write_access_settings(folder)))
            reason = (
                f"after its next restart, nginx will run in a sandbox where it cannot write to {folder}, so it "
                f"might not start; before `cluster up`, add the lines {settings} to {DROP_IN} on each node, "
                "and run `systemctl daemon-reload`"
            )
            yield ReviewNote(line.source, line.words, reason)


def output_directory(line: Directive) -> PurePosixPath | None:
    """Return the directory that a directive writes to, or None. A path is cut off at its first variable."""
    is_file_path = line.name in LOGS or line.name.endswith("_store")
    if not line.args or not (is_file_path or line.name.endswith(("_cache_path", "_temp_path"))):
        return None
    fixed, variable, _ = line.args[0].partition("$")
    if not fixed or fixed.partition(":")[0] in NON_FILE_TARGETS:
        return None
    path = posixpath.join(PREFIX, fixed)
    return PurePosixPath(posixpath.normpath(posixpath.dirname(path) if is_file_path or variable else path))


def write_access_settings(folder: PurePosixPath) -> list[str]:
    """Return the systemd settings that let a service write to a directory (systemd.exec(5))."""
    if private := next(filter(folder.is_relative_to, PRIVATE_TMP_DIRS), None):
        return [f"ReadWritePaths={private}", "PrivateTmp=no"]
    return [f"ReadWritePaths={folder}", *(["ProtectHome=read-only"] * any(map(folder.is_relative_to, HOME_DIRS)))]
