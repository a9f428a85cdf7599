"""Run ansible-playbook without the startup work that the cluster's playbooks do not need.

Usage: python -P -m cluster_cli.runs.quick_start ansible-playbook [ARGUMENT...]

Like the strategy `accelerated`, this program uses internals of Ansible, so it is only for tested versions. The
strategy cannot skip this work, because Ansible loads strategies later.
"""

import atexit
import gc
import sys
from functools import partial
from types import ModuleType
from typing import Any

from cluster_cli.runs.ansible_settings import BUNDLED_COLLECTIONS, WITHOUT_ARGUMENT_CHECKS


def main() -> None:
    """Patch Ansible, and run it."""
    gc.set_threshold(100_000)  # most objects come from imports and are never garbage
    atexit.register(gc.freeze)  # skips the garbage collection at exit
    del sys.argv[0]
    from ansible.cli import playbook

    list_only_bundled_collection()
    preload_only_used_plugins()
    if WITHOUT_ARGUMENT_CHECKS in sys.argv:
        skip_argument_specs()
    playbook.main()


def list_only_bundled_collection() -> None:
    """Replace the module with which Mitogen lists collections. The original imports all of ansible-galaxy."""
    import ansible.collections

    module: Any = ModuleType("ansible.collections.list")
    module.list_collection_dirs = lambda: [bytes(BUNDLED_COLLECTIONS / "ansible_collections/cluster/core")]
    ansible.collections.list = sys.modules[module.__name__] = module


def preload_only_used_plugins() -> None:
    """Keep Ansible from preloading plugins such as WinRM. It still loads any plugin that a task asks for."""
    from ansible.plugins.loader import become_loader, connection_loader, shell_loader

    for loader, name in ((become_loader, "sudo"), (connection_loader, "ssh"), (shell_loader, "sh")):
        loader.all = partial(load_one, loader, name)


def load_one(loader: Any, name: str, **options: Any) -> list[Any]:
    """Return a list with only the named plugin."""
    return [loader.get(name, **options)]


def skip_argument_specs() -> None:
    """Keep Ansible from reading the argument specifications of roles."""
    from ansible.playbook.role import Role

    Role._get_role_argspecs = lambda _role: {}


if __name__ == "__main__":
    main()
