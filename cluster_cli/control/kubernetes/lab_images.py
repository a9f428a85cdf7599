"""Write container images as archives in the OCI image layout, without a container engine."""

import hashlib
import io
import json
import tarfile
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

MEDIA = "application/vnd.oci.image"
PATH = "PATH=/usr/local/bin:/usr/sbin:/usr/bin"


class Image(NamedTuple):
    """An image for amd64. `layers` are files that `write_layer` has written."""

    name: str
    layers: Sequence[Path]
    entrypoint: Sequence[str] = ()


def write_layer(path: Path, files: Mapping[str, Path | str]) -> Path:
    """Write a layer. A `Path` is a file to copy, and a text is the target of a link."""
    folders = {str(parent) for name in files for parent in Path(name).parents} - {"."}
    with tarfile.open(path, "w") as layer:
        for name in sorted({*folders, *files}):
            entry, source = tarfile.TarInfo(name), files.get(name)
            entry.mode = 0o755
            if isinstance(source, Path):
                entry.size = source.stat().st_size
                with source.open("rb") as file:
                    layer.addfile(entry, file)
            else:
                entry.type, entry.linkname = (tarfile.SYMTYPE, source) if source else (tarfile.DIRTYPE, "")
                layer.addfile(entry)
    return path


def write_archive(path: Path, images: Sequence[Image]) -> None:
    """Write an archive, which has a layer only once even if several images use it."""
    path.parent.mkdir(parents=True, exist_ok=True)
    with tarfile.open(path, "w") as archive:

        def add(name: str, content: bytes) -> None:
            entry = tarfile.TarInfo(name)
            entry.size = len(content)
            if name not in archive.getnames():
                archive.addfile(entry, io.BytesIO(content))

        def blob(kind: str, content: bytes) -> dict[str, Any]:
            digest = hashlib.sha256(content).hexdigest()
            add(f"blobs/sha256/{digest}", content)
            return {"mediaType": f"{MEDIA}.{kind}", "digest": f"sha256:{digest}", "size": len(content)}

        def manifest(image: Image) -> dict[str, Any]:
            rows = [blob("layer.v1.tar", layer.read_bytes()) for layer in image.layers]
            settings = {
                "architecture": "amd64",
                "os": "linux",
                "config": {"Env": [PATH], "Entrypoint": image.entrypoint},
                "rootfs": {"type": "layers", "diff_ids": [row["digest"] for row in rows]},
            }
            config = blob("config.v1+json", json.dumps(settings).encode())
            parts = {
                "schemaVersion": 2,
                "mediaType": f"{MEDIA}.manifest.v1+json",
                "config": config,
                "layers": rows,
            }
            named = {"annotations": {"io.containerd.image.name": image.name}}
            return blob("manifest.v1+json", json.dumps(parts).encode()) | named

        add("index.json", json.dumps({"schemaVersion": 2, "manifests": [*map(manifest, images)]}).encode())
        add("oci-layout", b'{"imageLayoutVersion": "1.0.0"}')
