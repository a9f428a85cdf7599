"""Make Ansible and Mitogen reuse compiled code. Neither has such a setting, so they are monkey-patched."""

from __future__ import annotations

import functools
from pathlib import Path
from typing import Any

import jinja2
import mitogen.imports
import mitogen.master
import mitogen.minify
from ansible import constants, release
from ansible._internal._templating import _jinja_bits
from ansible_collections.cluster.core.plugins.plugin_utils import node_tuning
from ansible_mitogen import module_finder, services

from cluster_cli.runs import code_cache

NODE_BOOTSTRAP = """
for source in sources:
    exec(source)
tune(CodeCache)
"""


def cache_templates(cache: code_cache.CodeCache) -> None:
    """Cache compiled Jinja templates, so that workers do not compile them again. No variable values are stored."""
    original = _jinja_bits.AnsibleEnvironment.compile
    embedded = constants.config.get_config_value("ALLOW_EMBEDDED_TEMPLATES")
    compiler = release.__version__, jinja2.__version__, embedded

    def cached(environment: Any, source: Any, *arguments: Any, **options: Any) -> Any:
        context = _jinja_bits._TemplateCompileContext.current(optional=True)
        syntax = [getattr(environment, name) for name in _jinja_bits._TEMPLATE_OVERRIDE_FIELD_NAMES]
        settings = syntax, sorted(environment.extensions), context and context.escape_backslashes
        key = compiler, settings, source, arguments, options
        return cache.get(key, lambda: original(environment, source, *arguments, **options))

    _jinja_bits.AnsibleEnvironment.compile = cached


def cache_import_scans(cache: code_cache.CodeCache) -> None:
    """Cache Mitogen's search for imports. Without a cache, it compiles most of `module_utils` for each module."""
    imports, minimize = mitogen.imports.codeobj_imports, mitogen.minify.minimize_source
    mitogen.master.compile = module_finder.compile = functools.cache(cache.compile)
    mitogen.imports.codeobj_imports = functools.cache(lambda code: tuple(imports(code)))
    mitogen.minify.minimize_source = lambda text: cache.get((mitogen.__version__, text), lambda: minimize(text))


def tune_nodes() -> None:
    """Run node_tuning.py in each new connection. If that code fails, the connection still works."""
    original = services.ContextService._send_module_forwards
    sources = [Path(str(module.__file__)).read_text() for module in (code_cache, node_tuning)]

    def with_cache(service: Any, context: Any) -> None:
        if context.name.startswith("ssh."):
            context.call_no_reply(exec, NODE_BOOTSTRAP, {"sources": sources})
        original(service, context)

    services.ContextService._send_module_forwards = with_cache
