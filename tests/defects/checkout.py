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

LIST_FILES = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]


@dataclass(frozen=True)
class Checkout:
    """A copy of the checkout that uses the same virtual environment."""

    folder: Path

    def plant(self, defect: Defect) -> None:
        """Replace `defect.old` with `defect.new` in the defect's file."""
        path = self.folder / defect.file
        path.write_text(path.read_text().replace(defect.old, defect.new))

    def run(self, argv: Sequence[str], extra_env: Mapping[str, str]) -> int:
        """Run a program of the virtual environment with the variables in `extra_env`, and return its exit code.

        The program and its child processes must import this copy, although the virtual environment points to the
        original checkout. The method therefore sets PYTHONPATH, which takes precedence. After Ctrl-C, the method
        waits for the program to exit, so that the program can remove its lab nodes.
        """
        search_path = f"{self.folder}/.venv/bin:{os.environ['PATH']}"
        environment = {**os.environ, "PATH": search_path, "PYTHONPATH": str(self.folder), **extra_env}
        process = subprocess.Popen(argv, cwd=self.folder, env=environment, stdin=subprocess.DEVNULL)
        try:
            return process.wait()
        except KeyboardInterrupt:
            process.wait()
            raise


@contextmanager
def temporary_checkout() -> Iterator[Checkout]:
    """Copy the checkout to a temporary directory, including uncommitted changes."""
    files = subprocess.run(LIST_FILES, cwd=ROOT, capture_output=True, text=True, check=True).stdout.split("\0")
    with tempfile.TemporaryDirectory(prefix="defects-", ignore_cleanup_errors=True) as name:
        folder = Path(name)
        for file in filter(os.path.lexists, (ROOT / path for path in files if path)):
            target = folder / file.relative_to(ROOT)
            target.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(file, target, follow_symlinks=False)
        (folder / ".venv").symlink_to(ROOT / ".venv")
        yield Checkout(folder)
