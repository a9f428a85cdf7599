"""Use the designs of an earlier commit, as the way back. The clusters' own files stay as they are now."""

import os
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.fleet.fleet import state_of
from cluster_cli.render.designs import COPY_VARIABLE

HINT = "--from needs a commit of the git repository that has the fleet file; see: git log"


def git(folder: Path, *arguments: str, index: Path | None = None) -> str:
    """Return the output of git. With `index`, it uses that file instead of the user's index."""
    environment = os.environ | ({"GIT_INDEX_FILE": str(index)} if index else {})
    try:
        done = subprocess.run(
            ["git", "-C", folder, *arguments], capture_output=True, text=True, env=environment, check=False
        )
    except OSError as error:
        raise ClusterError("git cannot be run", why=str(error), hint="install git", code=Exit.USAGE) from None
    if done.returncode:
        why = done.stderr.strip().split("\n")[0]
        raise ClusterError(
            "the earlier design cannot be read", where=str(folder), why=why, hint=HINT, code=Exit.USAGE
        )
    return done.stdout.strip()


@contextmanager
def designs_from(fleet: Path, revision: str | None) -> Iterator[None]:
    """Within the block, this process and its children read the designs from a commit, if `revision` names one."""
    if not revision:
        yield
        return
    root = Path(os.path.realpath(git(fleet.parent, "rev-parse", "--show-toplevel")))
    commit = git(root, "rev-parse", "--verify", "--end-of-options", f"{revision}^{{commit}}")
    copy = Path(os.path.realpath(state_of(fleet))) / "commits" / commit
    if not copy.exists():
        shutil.rmtree(staging := copy.with_suffix(".coming"), ignore_errors=True)
        staging.mkdir(parents=True)
        git(root, "read-tree", commit, index=(index := copy.with_suffix(".index")))
        git(root, "checkout-index", "--all", f"--prefix={staging}/", index=index)
        index.unlink()
        staging.rename(copy)
    os.environ[COPY_VARIABLE] = f"{root}{os.pathsep}{copy}"
    try:
        yield
    finally:
        del os.environ[COPY_VARIABLE]
