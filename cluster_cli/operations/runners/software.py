"""Find the local software of a topology, such as its bundle. It is too large for a job, so runners keep it."""

from cluster_cli.base.downloads import checksum_of
from cluster_cli.base.trees import files_below
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.local_files import local_files
from cluster_cli.topology.path_types import SOFTWARE


def software_files(workspace: Workspace) -> dict[str, str]:
    """Return the SHA-256 of each file, by its path. The command itself reports a file that is missing."""
    names = (file.name for file in local_files(workspace.topology) if file.kind == SOFTWARE)
    paths = [resolve_path(workspace.paths.topology, name) for name in names]
    files = (file for path in paths for file in (files_below(path).values() if path.is_dir() else [path]))
    return {str(file): checksum_of(file) for file in files if file.is_file()}
