"""Find an OCI runtime that works on this machine, by running a test container once per boot."""

import json
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.paths import cache_dir
from cluster_cli.platforms import install_hint
from cluster_cli.providers.containers import host
from cluster_cli.providers.containers.command import error_text, run_unchecked
from cluster_cli.providers.containers.engine_differences import Dialect, node_flags


def find_working_runtime(dialect: Dialect, prefix: Sequence[str]) -> str:
    """Return the first OCI runtime that can run a container with the options of a lab node.

    Return "" if the container engine's daemon chooses the runtime. The result is cached until the next boot.
    If no runtime works, raise ClusterError with each runtime's error.

    Args:
        prefix: The command that calls the engine, with sudo if it is needed.
    """
    names = dialect.runtimes.get(host.cgroup_layout(), ())
    if not names:
        return ""
    paths = {name: path for name in names if (path := host.program_path(name))}
    cache = cache_dir() / f"runtime-{dialect.name}.json"
    conditions = {"boot": host.boot_id(), "programs": paths, "limits": host.ulimits()}
    if cached := _cached_runtime(cache, conditions):
        return cached
    errors = {}
    for name in paths:
        errors[name] = _runtime_error(dialect, prefix, name)
        if not errors[name]:
            cache.write_text(json.dumps({**conditions, "answer": name}))
            return name
    raise ClusterError(
        f"{dialect.name} cannot run a container with any OCI runtime",
        where=f"this machine (cgroup {host.cgroup_layout()})",
        why="; ".join(f"{name}: {message}" for name, message in errors.items()) or "none is installed",
        hint=install_hint(*names),
    )


def _cached_runtime(cache: Path, conditions: Mapping[str, object]) -> str:
    """Return the cached runtime if it was found under the same conditions, or "" otherwise."""
    try:
        record = json.loads(cache.read_text())
    except (OSError, ValueError):
        return ""
    valid = all(record.get(key) == value for key, value in conditions.items())
    return str(record.get("answer", "")) if valid else ""


def _runtime_error(dialect: Dialect, prefix: Sequence[str], runtime: str) -> str:
    """Run the host's /usr/bin/true in a container with a node's options. Return the error, or "" on success."""
    with tempfile.TemporaryDirectory(dir=cache_dir()) as temp_dir:
        for name in ("bin", "lib", "lib64", "sbin"):
            (Path(temp_dir) / name).symlink_to(f"usr/{name}")
        flags = node_flags(dialect, host.cgroup_layout(), host.ulimits(), fuse=False)
        arguments = [
            "--rm",
            "--network=none",
            *flags,
            "--volume=/usr:/usr:ro",
            "--rootfs",
            temp_dir,
            "/usr/bin/true",
        ]
        try:
            result = run_unchecked([*prefix, "--runtime", runtime, "run", *arguments], timeout=60)
        except ClusterError as error:
            return error.what
    return error_text(result) if result.returncode else ""
