"""Carry out `cluster bundle`: write a bundle, or check one."""

import tempfile
from datetime import UTC, datetime
from pathlib import Path

from cluster_cli.base.bundle_file import SCHEMA_VERSION, Bundle, Contents, Repository, open_bundle, write_bundle
from cluster_cli.base.caller import tell
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.bundles.archives import collect_archive
from cluster_cli.operations.bundles.needs import RUNNER_WHEELS, Needs, needs_of, require_fit
from cluster_cli.operations.bundles.program import collect_program, collect_runner_wheels
from cluster_cli.operations.bundles.system_packages import collect_packages, own_architecture
from cluster_cli.operations.runners.program import requirements
from cluster_cli.providers.loading import save_lab_images
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.files import resolve_path


def bundle_path(workspace: Workspace, file: Path | None) -> Path:
    """Return the given file, or else the one that the topology names. Raises ClusterError if there is none."""
    if file:
        return file.absolute()
    if name := workspace.topology.system.bundle:
        return resolve_path(workspace.paths.topology, name)
    hint = "add `system: {bundle: software.tar}` to it, or use --file"
    raise ClusterError(
        "the topology names no bundle", where=str(workspace.paths.topology), hint=hint, code=Exit.USAGE
    )


def check_bundle(workspace: Workspace, path: Path) -> Bundle:
    """Return a bundle that is intact and has all that the topology needs. Raises ClusterError otherwise."""
    needs, bundle = needs_of(workspace), open_bundle(path, recheck=True)
    require_fit(bundle, needs)
    return bundle


def build_bundle(workspace: Workspace, path: Path, architecture: str | None, *, replace: bool) -> Bundle:
    """Download all that the topology needs, and write it to a file. Raises ClusterError."""
    needs = needs_of(workspace)
    if path.exists() and not replace:
        raise ClusterError(
            "the file exists already",
            where=str(path),
            why="a new bundle has today's versions, and the old versions may no longer be available",
            hint="use --file for another name, --check to see whether it fits, or --replace",
            code=Exit.USAGE,
        )
    architecture = architecture or own_architecture()
    if needs.images and architecture != own_architecture():
        what = f"a lab's images cannot be built for {architecture} on this machine"
        raise ClusterError(what, hint="omit --architecture", code=Exit.USAGE)
    try:
        with tempfile.TemporaryDirectory(dir=path.parent, prefix=".bundle-") as work:
            write_bundle(Path(work), collect(workspace, needs, architecture, Path(work)), path)
    except OSError as error:
        hint = "choose an existing directory that has room for twice the bundle's size"
        raise ClusterError("the bundle cannot be written", where=str(path), why=str(error), hint=hint) from None
    return check_bundle(workspace, path)


def collect(workspace: Workspace, needs: Needs, architecture: str, root: Path) -> Contents:
    """Fill a directory, and return the list of its contents."""
    repositories: dict[str, Repository] = {}
    (root / "packages").mkdir()
    for key in sorted({node.key for node in needs.nodes.values()}):
        tell(f"downloading the system packages: {key}")
        nodes = [node for node in needs.nodes.values() if node.key == key]
        repositories[key] = collect_packages(nodes, architecture, root / "packages" / key)
    tell("downloading the Python packages")
    program, archives = collect_program(root), {}
    if needs.has_runners:
        collect_runner_wheels(root / RUNNER_WHEELS, requirements(workspace.topology), architecture)
    for archive in needs.archives:
        tell(f"fetching the archive of {archive.role}")
        archives[archive.key] = collect_archive(archive, architecture, root)
    return Contents(
        schema_version=SCHEMA_VERSION,
        created=datetime.now(UTC).isoformat(timespec="seconds"),
        program=program,
        repositories=repositories,
        images=save_lab_images(workspace, root, tell) if needs.images else {},
        archives=archives,
    )
