"""Find plugins once in Ansible's main process. Otherwise each worker would search for them again."""

from __future__ import annotations

import functools
from collections.abc import Collection
from contextlib import suppress
from importlib import import_module
from typing import Any

from ansible.collections.list import list_collection_dirs
from ansible.plugins.loader import action_loader, filter_loader, test_loader
from ansible_mitogen import planner
from ansible_mitogen.mixins import ActionModuleMixin
from jinja2.filters import FILTERS
from jinja2.tests import TESTS

OWN_FILTERS = ("cluster.core.port_check", "cluster.core.sandbox", "cluster.core.ssha")
# Nearly every worker imports these modules.
WORKER_IMPORTS = (
    "ansible.module_utils._internal._json._profiles._module_legacy_m2c",
    "ansible_collections.ansible._protomatter",
)


def fill() -> None:
    """Install and fill the caches."""
    cache_jinja_plugins(filter_loader, FILTERS)
    cache_jinja_plugins(test_loader, TESTS)
    for name in OWN_FILTERS:
        filter_loader.get(name)
    action_loader.get("ansible.legacy.normal", class_only=True)
    for name in WORKER_IMPORTS:
        with suppress(ImportError):  # the names are internal, and differ between versions of Ansible
            import_module(name)
    cache_collection_paths()


def cache_jinja_plugins(loader: Any, jinja_names: Collection[str]) -> None:
    """Cache the results of a loader of filters or tests.

    Before Ansible uses a filter or test that Jinja provides, it searches its own plugins for one with the same
    name. The cache skips this search if Ansible has no such plugin.
    """
    replaced = {plugin.ansible_name.rpartition(".")[2] for plugin in loader.all()}
    not_replaced, find = set(jinja_names) - replaced, functools.cache(loader.get)
    loader.get = lambda name: None if name in not_replaced else find(name)


def cache_type_check() -> None:
    """Run a type check that Mitogen needs in every worker, so that the workers inherit Python's cached result.

    Without a cached result, the check visits all subclasses of the mixin, and Mitogen creates some for each task.
    Imports can invalidate the result, so call this function for each worker.
    """
    isinstance(None, ActionModuleMixin)


def cache_collection_paths() -> None:
    """Give Mitogen a ready list of the installed collections, which it needs for each module."""
    paths = [path.decode() for path in list_collection_dirs()]
    planner._load_collections = lambda invocation: invocation._extra_sys_paths.update(paths)
