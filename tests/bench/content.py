"""Read the accounts, files and units that `cluster up` created, so that the other tools can install them."""

import base64
import io
import json
import tarfile
from dataclasses import dataclass
from pathlib import Path

from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from cluster_cli.render.workspace import Workspace

# ledger.json on a node lists the changes that the roles made.
LIST_CHANGES = """
import json, os, pwd
ledger, before = (json.load(open(f"/var/lib/cluster/{name}.json")) for name in ("ledger", "before"))
written = ledger["created"] + ledger["replaced"]
print(json.dumps({
    "accounts": [entry.pw_name for entry in pwd.getpwall() if entry.pw_name not in before["accounts"]],
    "files": [path for path in written if os.path.isfile(path) and not os.path.islink(path)],
    "units": [*ledger["services"], "ssh"],
}))
"""


@dataclass(frozen=True)
class Content:
    """The packages, accounts, units and files of a node. `archive` is a base64-encoded tar of the files."""

    host: Host
    packages: tuple[str, ...]
    accounts: tuple[str, ...]
    units: tuple[str, ...]
    archive: str


def run_script(host: Host, script: str, stdin: str = "") -> str:
    """Run a shell script on a node as root and return its output. Raises RuntimeError if it fails."""
    result = ssh.run(host, script, stdin=stdin, timeout=300)
    if result.rc != 0:
        raise RuntimeError(f"{host.name}: {(result.err or result.out)[-2000:]}")
    return result.out


def read_contents(folder: Path) -> list[Content]:
    """Return the packages, accounts, units and files of each node of a running cluster."""

    def read_node(host: Host) -> Content:
        changes = json.loads(run_script(host, "python3 -", LIST_CHANGES))
        archive = run_script(host, "tar -c --null -T - | base64", "\0".join(changes["files"]))
        packages = tuple(host.vars["base_packages"])
        return Content(host, packages, tuple(changes["accounts"]), tuple(changes["units"]), archive)

    return list(ssh.on_all(Workspace.open(folder).inventory.hosts, read_node).values())


def unpack(content: Content, folder: Path) -> list[dict[str, str]]:
    """Write the files of a node below a directory. Return the arguments of pyinfra's `files.put` for each."""
    rows = []
    with tarfile.open(fileobj=io.BytesIO(base64.b64decode(content.archive))) as archive:
        for member in archive.getmembers():
            file = archive.extractfile(member)
            source = folder / member.name
            source.parent.mkdir(parents=True, exist_ok=True)
            source.write_bytes(file.read() if file else b"")
            owner = {"user": member.uname, "group": member.gname, "mode": f"{member.mode:o}"}
            rows.append({"dest": f"/{member.name}", "src": str(source), **owner})
    return rows
