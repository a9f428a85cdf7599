"""Install the programs and import the images that the control machine has sent."""

import hashlib
import json
import re
import shutil
from pathlib import Path
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json, write_atomically
from cluster_node.kubernetes import kubeadm
from cluster_node.kubernetes.pods import CTR
from cluster_node.kubernetes.tools import (
    CURRENT,
    PROGRAMS,
    STATE,
    Settings,
    attempt,
    in_container,
    installed_version,
    run,
)

IMPORTED = STATE / "images.json"  # the names of the images in each archive, by the archive's digest
PINNED = "io.cri-containerd.pinned"  # kubelet never deletes such an image, which it could not pull again


def imported() -> dict[str, list[str]]:
    """Return the archives whose images containerd still has."""
    if not IMPORTED.exists():
        return {}
    present = set(attempt(*CTR, "images", "list", "--quiet").stdout.split())
    return {key: names for key, names in read_json(IMPORTED).items() if present.issuperset(names)}


def installed() -> dict[str, str]:
    """Return the checksum of each program, by its path below PROGRAMS."""
    files = (path for pattern in ("*.sha256", "v*/*.sha256") for path in PROGRAMS.glob(pattern))
    return {
        str(path.relative_to(PROGRAMS).with_suffix("")): path.read_text(encoding="ascii")
        for path in files
        if path.with_suffix("").exists()
    }


def install(request: Settings) -> None:
    """Move a received program to its place. Raises RefusedError if it was damaged on its way."""
    target, hasher = PROGRAMS / request["name"], hashlib.sha256()
    target.parent.mkdir(parents=True, exist_ok=True)
    new = Path(shutil.move(request["file"], f"{target}.new"))
    with new.open("rb") as file:
        while chunk := file.read(1 << 20):
            hasher.update(chunk)
    if hasher.hexdigest() != request["checksum"]:
        raise RefusedError(f"{request['name']} arrived with another checksum")
    shutil.chown(new, "root", "root")
    new.chmod(0o755)
    run("sync", new)
    new.replace(target)
    write_atomically(f"{target}.sha256", request["checksum"])


def select(version: str) -> None:
    """Let the node use a version, and delete the programs of all others."""
    link = PROGRAMS / "current.new"
    link.unlink(missing_ok=True)
    link.symlink_to(f"v{version}")
    link.replace(CURRENT)
    for folder in PROGRAMS.glob("v*"):
        if folder.name != f"v{version}":
            shutil.rmtree(folder)


def prepare(request: Settings) -> dict[str, Any]:
    """Let kubeadm check the configuration, and return what containerd must know. A new node gets `version`."""
    version = request["version"]
    if not (PROGRAMS / f"v{version}/kubeadm").exists():  # only in a dry run
        return {"pause": "pause", "in_container": in_container()}
    kubeadm.kubeadm(kubeadm.init_documents(request, version), "config", "validate", version=version)
    if request["is_new"] and installed_version() != version and not request["dry"]:
        select(version)
    return {"pause": kubeadm.images(request, version)["pause"], "in_container": in_container()}


def import_archive(request: Settings) -> None:
    """Import the images of a received archive, and delete it."""
    try:
        output = run(*CTR, "images", "import", request["file"])
    finally:
        Path(request["file"]).unlink()
    if not (names := re.findall(r"unpacking (\S+) \(", output)):
        raise RefusedError(f"{request['name']} has no image with a name for this kind of processor")
    for name in names:
        run(*CTR, "images", "label", name, f"{PINNED}=pinned")
    known = read_json(IMPORTED) if IMPORTED.exists() else {}
    write_atomically(IMPORTED, json.dumps({**known, request["checksum"]: names}))


def release_archives(request: Settings) -> None:
    """Let kubelet delete the images of all archives but those in `kept`, when it needs the space."""
    known = read_json(IMPORTED)
    kept = {key: names for key, names in known.items() if key in request["kept"]}
    for name in {name for names in known.values() for name in names}.difference(*kept.values()):
        attempt(*CTR, "images", "label", name, f"{PINNED}=")
    write_atomically(IMPORTED, json.dumps(kept))
