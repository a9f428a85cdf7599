"""A copy of the checkout, in which defects are planted and tests run."""

import os
import shutil
import subprocess
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from tests.defects.defect import Defect
from tests.paths import ROOT
from tests.runner.files import git


@dataclass(frozen=True)
class Checkout:
    """A copy of the checkout that uses the same virtual environment."""

    folder: Path

    def plant(self, defect: Defect) -> None:
        """Replace `defect.old` with `defect.new` in the defect's file."""
        path = self.folder / defect.file
        path.write_text(path.read_text().replace(defect.old, defect.new))

    def run(self, argv: Sequence[str], extra_env: Mapping[str, str], log: Path) -> None:
        """Run a program of the virtual environment with the variables in `extra_env`.

        The program and its child processes must import this copy, although the virtual environment points to the
        original checkout. The method therefore sets PYTHONPATH, which takes precedence.
        """
        search_path = f"{self.folder}/.venv/bin:{os.environ['PATH']}"
        env = {**os.environ, "PATH": search_path, "PYTHONPATH": str(self.folder), **extra_env}
        with log.open("w") as file:
            subprocess.run(
                argv, cwd=self.folder, env=env, stdin=subprocess.DEVNULL, stdout=file, stderr=file, check=False
            )


@contextmanager
def temporary_checkout() -> Iterator[Checkout]:
    """Copy the checkout to a temporary directory, including uncommitted changes."""
    with tempfile.TemporaryDirectory(prefix="defects-", ignore_cleanup_errors=True) as name:
        folder = Path(name)
        git("clone", "--quiet", "--shared", "--no-checkout", ".", name)
        for file in git("ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0"):
            if file and os.path.lexists(ROOT / file):
                (folder / file).parent.mkdir(parents=True, exist_ok=True)
                shutil.copy2(ROOT / file, folder / file, follow_symlinks=False)
        (folder / ".venv").symlink_to(ROOT / ".venv")
        yield Checkout(folder)
