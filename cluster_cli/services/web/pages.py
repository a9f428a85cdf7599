"""List the files that a site publishes."""

from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.trees import files_below

VERSION_CONTROL = {".git", ".hg", ".svn"}


def site_files(site: Path, secrets: Path | None = None) -> dict[str, Path]:
    """Return a site's files by name. Raises ClusterError (exit 2) if a link leads to the cluster's `secrets`."""
    private = {(real := secrets.resolve()), *real.parents} if secrets else set()

    def leaves_out(_name: str, path: Path) -> bool:
        if path.is_symlink() and path.resolve() in private:
            message = f"the link {path} would publish the cluster's own files"
            raise ClusterError(message, hint="remove the link", code=Exit.USAGE)
        return path.name in VERSION_CONTROL

    return files_below(site, leaves_out, dangling=True)  # such as a link to a share on the nodes
