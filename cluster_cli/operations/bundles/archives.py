"""Carry the archives of roles from the cache of one control machine into the cache of another."""

import json
import shutil
import sys
from pathlib import Path

from cluster_cli.base.bundle_file import Bundle
from cluster_cli.base.paths import cache_dir, private_directory
from cluster_cli.operations.bundles.needs import Archive
from cluster_cli.operations.bundles.tools import run_tool
from cluster_cli.runs.ansible_settings import collections

FOLDER = "archives"
POSITIONAL = "lookup('cluster.core.' ~ role ~ '_archive', source, version, checksum)"
LOOKUPS = {"spark": "lookup('cluster.core.spark_archive', source, version=version, checksum=checksum)"}


def collect_archive(archive: Archive, root: Path) -> str:
    """Fetch an archive with the lookup that its role uses. Return its name below `root`."""
    message = f"<path>{{{{ {LOOKUPS.get(archive.role, POSITIONAL)} }}}}</path>"
    output = run_tool(
        [
            *(sys.executable, "-m", "ansible", "adhoc", "localhost", "--inventory=localhost,"),
            *("--module-name=debug", f"--args={json.dumps({'msg': message})}"),
            f"--extra-vars={json.dumps(vars(archive))}",
        ],
        f"the archive of {archive.role} cannot be fetched",
        "run the same command again when its source answers",
        collections(),
    )
    cached = Path(output.partition("<path>")[2].partition("</path>")[0])
    member = Path(FOLDER, cached.relative_to(cache_dir()))
    (root / member).parent.mkdir(parents=True, exist_ok=True)
    shutil.copyfile(cached, root / member)
    return member.as_posix()


def fill_cache(bundle: Bundle, archive: Archive) -> None:
    """Put an archive where its role looks before it fetches anything. The role checks the file."""
    member = bundle.contents["archives"][archive.key]
    target = cache_dir() / Path(member).relative_to(FOLDER)
    if member in bundle.checksums and not target.exists():
        private_directory(target.parent)
        bundle.extract(member, target)
