"""Run ansible-playbook without the startup work that the cluster's playbooks do not need.

Usage: python -P -m cluster_cli.runs.quick_start ansible-playbook [ARGUMENT...]

Like the strategy `accelerated`, this program uses internals of Ansible, so it is only for tested versions. The
strategy cannot skip this work, because Ansible loads strategies later.
"""

import atexit
import gc
import sys
import traceback
from contextlib import suppress
from functools import partial
from pathlib import Path
from types import ModuleType, SimpleNamespace
from typing import Any

from cluster_cli.base.paths import cache_dir
from cluster_cli.runs.ansible_settings import BUNDLED_COLLECTIONS, WITHOUT_ARGUMENT_CHECKS
from cluster_cli.runs.code_cache import CodeCache


def main() -> None:
    """Patch Ansible, and run it."""
    gc.set_threshold(100_000)  # most objects come from imports and are never garbage
    atexit.register(gc.freeze)  # skips the garbage collection at exit
    del sys.argv[0]
    with suppress(OSError):  # the home directory may be read-only
        cache_own_files(CodeCache(str(cache_dir() / "code")))
    from ansible.cli import playbook

    inspect_stack_quickly()
    parse_instead_of_copying()
    list_only_bundled_collection()
    preload_only_used_plugins()
    if WITHOUT_ARGUMENT_CHECKS in sys.argv:
        skip_argument_specs()
    playbook.main()


def cache_own_files(cache: CodeCache) -> None:
    """Cache the files that Ansible parses at every start: its settings, its plugin routes and plugin code."""
    from ansible.config.manager import ConfigManager
    from ansible.utils.collection_loader import _collection_finder as finder

    read_settings, parse_routes = ConfigManager._read_config_yaml_file, finder._meta_yml_to_dict
    ConfigManager._read_config_yaml_file = lambda manager, path: cache.get(
        ("settings", Path(path).read_bytes()), partial(read_settings, manager, path)
    )
    finder._meta_yml_to_dict = lambda text, name: cache.get(("routes", text), partial(parse_routes, text, name))
    finder.compile = cache.compile


def inspect_stack_quickly() -> None:
    """Replace `inspect.stack`, with which Ansible finds the origin of a warning. The original is slow."""
    from ansible.module_utils._internal import _stack

    def stack() -> list[SimpleNamespace]:
        frames = traceback.walk_stack(sys._getframe(1))
        return [SimpleNamespace(frame=frame, filename=frame.f_code.co_filename) for frame, _ in frames]

    _stack._inspect = SimpleNamespace(stack=stack)


def parse_instead_of_copying() -> None:
    """Parse a YAML file each time it is needed, which is faster than Ansible's deep copy of a cached result."""
    from ansible.parsing.dataloader import DataLoader

    load = DataLoader.load_from_file

    def load_from_file(
        loader: Any, file_name: str, cache: str = "all", unsafe: bool = False, **options: Any
    ) -> Any:
        return load(loader, file_name, cache=cache if unsafe else "none", unsafe=True, **options)

    DataLoader.load_from_file = load_from_file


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
