"""Make Mitogen's process on a node faster. The control machine sends this code before any Ansible module."""

from __future__ import annotations

import gc
import subprocess
from typing import Any

import mitogen.core

FOLDER = "/run/cluster-code"


def tune(cache_class: Any) -> None:
    """Cache compiled modules until the node reboots, and start programs with vfork(2)."""
    gc.set_threshold(100_000)  # most objects come from imports and are never garbage
    mitogen.core.compile = cache_class(FOLDER).compile  # for imports
    original = subprocess.Popen.__init__

    def start(process: Any, *arguments: Any, **options: Any) -> None:
        if is_noop_preexec(options.get("preexec_fn")):
            del options["preexec_fn"]
        original(process, *arguments, **options)

    subprocess.Popen.__init__ = start  # type: ignore[assignment, method-assign]
    import ansible_mitogen.target  # imported late, so that the import uses the cache; it imports `runner`

    ansible_mitogen.runner.compile = mitogen.core.compile  # for Ansible modules


def is_noop_preexec(function: Any) -> bool:
    """Return whether `function` is a `preexec_fn` that does nothing, and can therefore be dropped.

    This is true for the function with which Ansible sets a umask, if no umask was requested. Dropping it saves
    time: with any `preexec_fn`, Python forks the whole process, which takes longer than most commands.
    """
    return (
        getattr(function, "__qualname__", "") == "AnsibleModule.run_command.<locals>.preexec"
        and function.__code__.co_names == ("os", "umask")
        and [cell.cell_contents for cell in function.__closure__] == [None]
    )
