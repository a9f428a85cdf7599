"""Find what a job changed in its copy of the cluster's files, and make the same changes on the control machine.

Changes go back while the job runs. So if its runner is lost, the next one knows how far the job came.
"""

import base64
import os
import shutil
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any

from cluster_cli.base.caller import tell
from cluster_cli.base.files import replace
from cluster_cli.base.paths import ClusterPaths, private_directory
from cluster_cli.operations.runners.payload import LOCAL_STATE, read_encoded
from cluster_cli.runs.history import chain
from cluster_cli.security.secrets.store import Secrets, dump_yaml, parse_entries

Change = dict[str, Any]


class Watch:
    """Compares the files in a runner's sandbox with what the control machine has."""

    def __init__(self, paths: ClusterPaths, watched: Collection[str]) -> None:
        self.paths, self.history = paths, chain.history_path(paths.state)
        self.digests = {Path(name): chain.file_digest(Path(name)) for name in watched}
        self.stamps = self._stamps()
        self.records = len(chain.read_lines(self.history))
        self.secrets = self._secrets()

    def changes(self, *, with_runs: bool) -> Iterator[Change]:
        """Yield the changes since the last call. The directories of runs are large, so they can be left out."""
        stamps = self._stamps()
        for path in sorted({*stamps, *self.stamps}):
            is_due = with_runs or not path.is_relative_to(self.paths.state / "runs")
            if is_due and stamps.get(path) != self.stamps.get(path):
                with suppress(FileNotFoundError):  # a temporary file
                    yield self._change(path, exists=path in stamps)
                    self.stamps.pop(path, None)
                    self.stamps |= {path: stamps[path]} if path in stamps else {}

    def _change(self, path: Path, *, exists: bool) -> Change:
        if path == self.history:
            lines = chain.read_lines(path)
            new, self.records = lines[self.records :], len(lines)
            return {"history": [line.decode() for line in new]}
        if path == self.paths.secrets:
            old, self.secrets = self.secrets, self._secrets()
            return {"secrets": {name: value for name, value in self.secrets.items() if old.get(name) != value}}
        change = {"path": str(path), "content": read_encoded(path) if exists else None}
        if path in self.digests:
            change["before"], self.digests[path] = self.digests[path], chain.file_digest(path)
        return change

    def _secrets(self) -> dict[str, Any]:
        entries = Secrets.open(self.paths.secrets, self.paths.name).entries()
        return {name: secret.to_dict() for name, secret in entries.items()}

    def _stamps(self) -> dict[Path, tuple[int, int, int]]:
        stamps = {}
        for path in (*self.paths.state.rglob("*"), *self.digests, self.paths.secrets):
            with suppress(FileNotFoundError):
                if path.is_file() and not (path.parent == self.paths.state and path.name in LOCAL_STATE):
                    status = path.stat()
                    stamps[path] = (status.st_ino, status.st_mtime_ns, status.st_size)
        return stamps


def apply(change: Mapping[str, Any], paths: ClusterPaths, watched: Collection[str]) -> None:
    """Make a change on the control machine. Only the state directory and the watched files can be changed."""
    if "history" in change:
        append_history(chain.history_path(paths.state), change["history"])
    elif "secrets" in change:
        store_secrets(Secrets.open(paths.secrets, paths.name), change["secrets"])
    elif Path(os.path.normpath(change["path"])).is_relative_to(paths.state):
        write_state(Path(os.path.normpath(change["path"])), change["content"])
    elif change["path"] in watched and change["content"] is not None:
        write_own_file(Path(change["path"]), base64.b64decode(change["content"]), change["before"])


def write_state(path: Path, content: str | None) -> None:
    """Write or delete a file of the state directory. A run that lost its run.json was pruned."""
    if content is not None:
        private_directory(path.parent)
        replace(path, base64.b64decode(content))
    elif path.name == "run.json" and path.parents[1].name == "runs":
        shutil.rmtree(path.parent, ignore_errors=True)
    else:
        path.unlink(missing_ok=True)


def write_own_file(path: Path, content: bytes, before: str) -> None:
    """Write one of the user's files. If the user has changed it meanwhile, write a file beside it."""
    if before and chain.file_digest(path) not in (before, chain.digest(content)):
        edited, path = path, path.with_name(f"{path.name}.from-runner")
        tell(f"{edited} was changed here and on the runner; merge the runner's version by hand: {path}")
    path.write_bytes(content)


def append_history(path: Path, lines: list[str]) -> None:
    """Append a job's records. They stay as they are, unless this machine has added others meanwhile."""
    for line in map(str.encode, lines):
        if not (record := chain.parse_record(line)):
            continue
        with chain.open_locked(path) as descriptor:
            known = chain.read_and_repair(descriptor)
            if line in known:
                continue
            if record["previous"] == (chain.digest(known[-1]) if known else ""):
                os.write(descriptor, line + b"\n")
                os.fsync(descriptor)
                continue
        details = {key: value for key, value in record.items() if key not in ("n", "previous", "what")}
        chain.append_record(path, record["what"], details)


def store_secrets(secrets: Secrets, changed: Mapping[str, Any]) -> None:
    """Store the secrets that a job has changed, such as a certificate that it ordered."""
    if changed:
        current = {name: item.to_dict() for name, item in parse_entries(secrets.export_plaintext()).items()}
        secrets.restore(dump_yaml(current | dict(changed)))
