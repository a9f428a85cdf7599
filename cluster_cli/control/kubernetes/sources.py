"""Find the programs, images, manifests and charts of Kubernetes on the control machine."""

import base64
import gzip
import io
import re
import tarfile
from collections.abc import Collection, Iterator, Mapping, Sequence
from functools import partial
from pathlib import Path, PurePosixPath
from typing import Any, NamedTuple

from filelock import FileLock

from cluster_cli.base.downloads import cache, checksum_of, local_copy
from cluster_cli.base.errors import ClusterError
from cluster_cli.base.text import decode
from cluster_cli.base.trees import files_below

PROGRAMS = ("kubeadm", "kubelet", "kubectl")
HINT = "check `kubernetes.sources`"
MANIFEST_SUFFIXES = (".yml", ".yaml", ".json")


class Payload(NamedTuple):
    """A file for a node. `name` is the path of a program below the node's directory, or the name of an archive."""

    name: str
    path: Path
    checksum: str


def checked_copy(location: str, accepted: Collection[str]) -> Path:
    """Return a file whose checksum is one of `accepted`, or else is the one in LOCATION.sha256."""
    files = [local_copy(location, HINT), *([] if accepted else [local_copy(f"{location}.sha256", HINT)])]
    found = checksum_of(files[0])
    if found not in (accepted or files[1].read_text(errors="replace").lower().split()[:1]):
        for path in (path for path in files if path.parent == cache()):
            path.unlink()  # so that the next run fetches it again
        source = "in `kubernetes.sources.checksums`" if accepted else f"the one in {location}.sha256"
        raise ClusterError(f"{location} has the SHA-256 {found}, which is not {source}", hint="check the source")
    return files[0]


def locations(source: str, version: str, processor: str) -> list[str]:
    """Return where the programs are, below a URL or a directory that is laid out as the makers' downloads."""
    return [f"{source.rstrip('/')}/v{version}/bin/linux/{processor}/{name}" for name in PROGRAMS]


def programs(source: str, version: str, processor: str, accepted: Collection[str]) -> Iterator[Payload]:
    """Yield the programs of a version."""
    for name, location in zip(PROGRAMS, locations(source, version, processor), strict=True):
        path = checked_copy(location, accepted)
        yield Payload(f"v{version}/{name}", path, checksum_of(path))


def helm(location: str, accepted: Collection[str]) -> Payload:
    """Return the program helm, which may be in the makers' archive."""
    path = checked_copy(location, accepted)
    if location.endswith((".tar.gz", ".tgz")):
        archive, path = path, cache() / f"helm-{checksum_of(path)}"
        with FileLock(f"{path}.lock"), tarfile.open(archive) as files:
            if not path.exists():
                inner = next((item for item in files if item.isfile() and Path(item.name).name == "helm"), None)
                if not (inner and (content := files.extractfile(inner))):
                    raise ClusterError(f"{location} has no program helm", hint="check `kubernetes.sources.helm`")
                path.with_suffix(".part").write_bytes(content.read())
                path.with_suffix(".part").rename(path)
    return Payload("helm", path, checksum_of(path))


def archives(folders: Sequence[str], version: str, kinds: Sequence[str]) -> list[Payload]:
    """Return the image archives for a node. `kinds` are the subdirectories that apply to it."""
    places = (
        Path(folder, part, kind) for folder in folders for part in ("", f"v{version}") for kind in ("", *kinds)
    )
    paths = (path for place in places for path in sorted(place.glob("*.tar")) if not path.name.startswith("."))
    return [Payload(path.name, path, checksum_of(path)) for path in paths]


def read_text(path: Path) -> str:
    """Return the text of a file in UTF-8, or in UTF-16 as PowerShell saves it. Raises ClusterError."""
    try:
        return decode(path.read_bytes())
    except (OSError, UnicodeError) as error:
        raise ClusterError(f"{path} cannot be read: {error}", hint="save it as UTF-8") from None


def manifests(paths: Sequence[str]) -> Iterator[tuple[str, str]]:
    """Yield the name and text of each manifest that has content. A directory's files are sorted by their paths."""
    for root in map(Path, paths):
        found = (path for path in sorted(root.rglob("*")) if path.suffix.lower() in MANIFEST_SUFFIXES)
        visible = (path for path in found if not any(part[0] == "." for part in path.relative_to(root).parts))
        for path in filter(Path.is_file, visible) if root.is_dir() else [root]:
            if re.search(r"^\s*[^#\s-]", text := read_text(path), re.MULTILINE):
                yield str(path.relative_to(root.parent)), text


def chart(row: Mapping[str, Any]) -> dict[str, Any]:
    """Return a chart with its values as text, and with its archive if it is on this machine."""
    path = Path(row["path"] or "/nonexistent")
    content = pack(path) if path.is_dir() else path.read_bytes() if row["path"] else b""
    values = read_text(Path(row["values"])) if row["values"] else ""
    return {**row, "path": "", "values": values, "archive": base64.b64encode(content).decode()}


def ignore_rules(folder: Path) -> list[str]:
    """Return the rules in a chart's .helmignore."""
    lines = read_text(path).splitlines() if (path := folder / ".helmignore").exists() else []
    rules = [rule for rule in map(str.strip, lines) if rule and not rule.startswith("#")]
    if any("**" in rule for rule in rules):
        raise ClusterError(f"{path} has a rule with **, which Helm refuses", hint="use * for each directory")
    return rules


def is_ignored(rules: Sequence[str], name: str, path: Path) -> bool:
    """Return whether a chart leaves out a file or directory. In Helm, a rule with `!` leaves out all others."""
    for rule in rules:
        pattern = rule.removeprefix("!").removesuffix("/").replace("[^", "[!")
        compared = PurePosixPath(name if "/" in pattern else path.name)
        matches = compared.full_match(pattern.removeprefix("/")) and (path.is_dir() or not rule.endswith("/"))
        if matches != rule.startswith("!"):
            return True
    return path.name.startswith(".")


def pack(folder: Path) -> bytes:
    """Return a chart's directory as an archive. Equal files give equal bytes."""
    content = io.BytesIO()
    with tarfile.open(fileobj=content, mode="w") as archive:
        for name, path in files_below(folder, partial(is_ignored, ignore_rules(folder))).items():
            entry = tarfile.TarInfo(f"chart/{name}")
            entry.size = path.stat().st_size
            archive.addfile(entry, io.BytesIO(path.read_bytes()))
    return gzip.compress(content.getvalue(), mtime=0)
