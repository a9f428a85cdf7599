"""Download system packages into a flat repository. apt resolves them, with a root directory of its own."""

import re
import tempfile
from collections.abc import Sequence
from email.parser import HeaderParser
from pathlib import Path

from cluster_cli.base.bundle_file import Repository, file_sha256
from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.bundles.needs import NodeNeeds
from cluster_cli.operations.bundles.tools import run_tool
from cluster_cli.providers.loading import package_mirrors

KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg"
DOWNLOAD = ("apt-get", "install", "--download-only", "--yes", "--quiet=2", "--no-install-recommends", "--")
# A machine has these packages already. A newer library can force their update, so the bundle needs them, too.
BASE_SYSTEM = (
    *("?essential", "?priority(required)", "?priority(important)"),
    *("libnss-systemd", "libpam-systemd", "systemd-resolved", "systemd-timesyncd"),
)
HINT = "run this command on Debian, with apt sources that answer and a current debian-archive-keyring"


def own_architecture() -> str:
    """Return Debian's name of this machine's processor type."""
    return run_tool(["dpkg", "--print-architecture"], "this machine cannot download packages", HINT).strip()


def collect_packages(nodes: Sequence[NodeNeeds], architecture: str, folder: Path) -> Repository:
    """Fill a directory with the packages of nodes that have the same key, and with all their dependencies."""
    platform = nodes[0].platform
    with tempfile.TemporaryDirectory(dir=folder.parent) as work:
        env = {"APT_CONFIG": str(prepare_root(Path(work), nodes[0], architecture))}
        what = f"the packages of {platform.title} cannot be downloaded"
        run_tool(["apt-get", "update", "--quiet=2", "--error-on=any"], what, HINT, env)
        hint = "check the names in `system.packages`; packages that Debian lacks need `system.repositories`"
        # Each set is resolved alone, because the packages of different nodes can conflict.
        for names in {frozenset((*BASE_SYSTEM, *platform.image.packages)), *(node.packages for node in nodes)}:
            run_tool([*DOWNLOAD, *sorted(names)], what, hint, env)
        folder.mkdir()
        for path in Path(work, "var/cache/apt/archives").glob("*.deb"):
            path.rename(folder / path.name.replace("%3a", "-"))  # the colon after a version's epoch
    return write_index(folder, architecture)


def prepare_root(root: Path, node: NodeNeeds, architecture: str) -> Path:
    """Make a directory look like a node without any package. Return the file with apt's settings."""
    sources, options = package_mirrors(node.platform.release)
    if not sources:
        raise ClusterError("this machine has no mirror of Debian", where="/etc/apt", hint=HINT)
    for name in ("etc/apt/apt.conf.d", "etc/apt/preferences.d", "etc/apt/sources.list.d", "etc/apt/keyrings"):
        (root / name).mkdir(parents=True)
    for name in ("var/lib/apt/lists/partial", "var/cache/apt/archives/partial"):
        (root / name).mkdir(parents=True)
    (root / "status").touch()
    signed = (source.replace("deb ", f"deb [signed-by={KEYRING}] ", 1) for source in sources)
    (root / "etc/apt/sources.list").write_text("\n".join(signed) + "\n")
    for repository in node.repositories:
        first, second = node.platform.repository_files(repository, Path(repository["key"]).read_text())
        for file in (file for file in (*first, *second) if file.get("state") != "absent"):
            (root / file["path"][1:]).write_text(file["content"].replace("Signed-By: /", f"Signed-By: {root}/"))
    settings = {
        **options,
        "Dir": root,
        "Dir::State::status": root / "status",
        "APT::Architecture": architecture,
        "APT::Architectures": architecture,
        "APT::Cmd::Pattern-Only": "true",
        "Acquire::Languages": "none",
        "Acquire::Retries": "3",
    }
    (root / "apt.conf").write_text("".join(f'{key} "{value}";\n' for key, value in settings.items()))
    return root / "apt.conf"


def write_index(folder: Path, architecture: str) -> Repository:
    """Write the file Packages for the packages in a directory, and return their versions."""
    entries, repository = [], Repository(architecture=architecture, packages={}, provided=[])
    for path in sorted(folder.glob("*.deb")):
        control = run_tool(["dpkg-deb", "--field", path], f"{path.name} cannot be read", HINT).rstrip("\n")
        location = f"Filename: ./{path.name}\nSize: {path.stat().st_size}\nSHA256: {file_sha256(path)}\n"
        entries.append(f"{control}\n{location}")
        fields = HeaderParser().parsestr(control)
        repository["packages"][fields["Package"]] = fields["Version"]
        repository["provided"] += re.findall(r"(?:^|,)\s*([^\s,(]+)", fields.get("Provides", ""))
    (folder / "Packages").write_text("\n".join(entries))
    return repository
