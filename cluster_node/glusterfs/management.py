"""Turn TLS for the management connections of GlusterFS on or off. Usage: look|apply [CERTIFICATE AUTHORITY].

Each process reads this setting when it starts, and refuses the other kind of connection. So a change stops all of
them, and the roles start them again. See "SSL" in the administrator's guide of GlusterFS.
"""

import glob
import json
import os
import subprocess
import sys
from pathlib import Path

from cluster_node.base.commands import command_output, systemctl
from cluster_node.base.files import write_atomically

SWITCH = Path("/var/lib/glusterd/secure-access")
FOLDERS = ("/etc/ssl", "/usr/lib/ssl")  # builds of GlusterFS differ in where they look
UNITS = ("cluster-share-mounts.service", "cluster-nfs.service", "glusterd.service")


def stop_all() -> None:
    """Stop the servers, and detach the mounts. Their clients could no longer find a brick."""
    systemctl("stop", *filter(lambda unit: systemctl("is-active", unit).returncode == 0, UNITS))
    for unit in map(Path, glob.glob("/etc/systemd/system/*.mount")):
        lines = unit.read_text(errors="replace").splitlines() if unit.exists() else []
        if lines[:1] == ["# Written by cluster for a share."] and "Type=glusterfs" in lines:
            [path] = (line.removeprefix("Where=") for line in lines if line.startswith("Where="))
            command_output("umount", "--lazy", "--no-canonicalize", path)
            subprocess.run(
                ["pkill", "-KILL", "-f", f"^[^ ]*glusterfs .* {path}$"], check=False, capture_output=True
            )


def main() -> None:
    """Print the changes as a report, and make them if asked to."""
    applies, is_wanted = sys.argv[1] == "apply", bool(sys.argv[2:])
    targets = (
        {"pem": f"{sys.argv[2]}/cert.pem", "key": f"{sys.argv[2]}/key.pem", "ca": sys.argv[3]} if is_wanted else {}
    )
    links = {Path(folder, f"glusterfs.{kind}"): Path(it) for folder in FOLDERS for kind, it in targets.items()}
    wrong = {link: it for link, it in links.items() if not (link.is_symlink() and link.readlink() == it)}
    switches = SWITCH.exists() != is_wanted
    if applies:
        for link, target in wrong.items():
            if os.path.lexists(link):
                link.rename(f"{link}.before-cluster")
            link.symlink_to(target)
        if switches:
            stop_all()
            SWITCH.parent.mkdir(exist_ok=True)
            SWITCH.unlink(missing_ok=True)
        if switches and is_wanted:
            write_atomically(SWITCH, "option transport.socket.ssl-cert-depth 2\n")
    text = f"turn TLS for the management of GlusterFS {'on' if is_wanted else 'off'}"
    print(json.dumps({"actions": [text] if switches or wrong else [], "diff": ""}))
