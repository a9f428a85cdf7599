"""Assemble the programs of the package `cluster_node`: as files that roles install, or as a script to send.

No other module reads their source.
"""

import ast
import json
import re
from collections.abc import Iterator
from functools import cache
from importlib.util import find_spec
from pathlib import Path
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.paths import bundled_path

PACKAGE = "cluster_node"
# Matches statements that import from the package. Parsing only these is much faster than parsing whole files.
IMPORT_PATTERN = re.compile(rf"^ *((?:from|import) {PACKAGE}\b[^(\n]*(?:\([^)]*\))?)", re.MULTILINE)
VALIDATE_COMMAND = "python3 -m py_compile %s"
MAIN_CALL = '\n\nif __name__ == "__main__":\n    raise SystemExit(main())\n'
# The `__main__.py` of a program that consists of several files. It stops the program from writing bytecode,
# because `cluster up` would mistake the bytecode files for manual changes. Instead, the Ansible module
# `managed_files` compiles the program.
MAIN_TEMPLATE = '''"""Start the program."""

import gc
import sys

sys.dont_write_bytecode = True
# Imported modules are never garbage. Exclude them from all garbage collections, including those at exit.
gc.disable()
from {module} import main

gc.freeze()
gc.enable()
raise SystemExit(main())
'''
# Units start programs with the system's Python. Where that is too old, these lines start the same command again.
CHANGE_PYTHON = """import sys
if sys.version_info < (3, 10):
    import os
    with open("/proc/self/cmdline", "rb") as _command:
        os.execv({python!r}, [{python!r}, *_command.read().split(b"\\0")[1:-1]])
"""
# Scripts that are sent to a node over SSH include this code. It writes the result of `program_files` to disk.
UNPACK_SCRIPT = """
import os
def unpack(files, folder):
    for name, text in files.items():
        path = os.path.join(folder, name)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
"""


def managed_files(program: str, path: str, python: str = "") -> list[dict[str, Any]]:
    """Return the files of a program in the format that the Ansible module `managed_files` expects.

    Args:
        path: Where to install the program. If the program imports other modules of `cluster_node`, it is
            installed as a directory at this path. Otherwise it is installed as a single file.
        python: The interpreter to which the program changes if it is started with one that is too old.
    """
    if len(program_modules(program)) == 1:
        script = changing_python(program_script(program), python)
        return [{"path": path, "content": script, "validate": VALIDATE_COMMAND}]
    files = program_files(program)
    files["__main__.py"] = changing_python(files["__main__.py"], python)
    return [
        {"path": f"{path}/{name}", "content": text, "validate": VALIDATE_COMMAND, "folder": path}
        for name, text in files.items()
    ]


def library_files(package: str, path: str) -> list[dict[str, Any]]:
    """Return the modules of an installed package of pure Python, as further files of the program at `path`."""
    if not (spec := find_spec(package)) or not spec.origin:
        raise ClusterError(f"the Python package {package} is missing", hint="install `cluster` again")
    folder = Path(spec.origin).parent
    return [
        {"path": f"{path}/{file.relative_to(folder.parent)}", "content": file.read_text("utf-8"), "folder": path}
        for file in sorted(folder.rglob("*.py"))
    ]


def changing_python(source: str, python: str) -> str:
    """Return a script with CHANGE_PYTHON before its first statement, or unchanged if `python` is empty."""
    if not python:
        return source
    first = next(
        node
        for node in ast.parse(source).body
        if not isinstance(node, ast.Expr) and getattr(node, "module", "") != "__future__"
    )
    lines = source.splitlines(keepends=True)
    return "".join([*lines[: first.lineno - 1], CHANGE_PYTHON.format(python=python), *lines[first.lineno - 1 :]])


def program_script(program: str) -> str:
    """Return the source of a program as a single script, which includes the modules that the program imports.

    Args:
        program: The module's name, relative to `cluster_node`. The module must have a function `main`.
    """
    main_module, *other_modules = program_modules(program)
    if other_modules:
        return with_imports(f"from {main_module} import main\nraise SystemExit(main())")
    return source_text(main_module) + MAIN_CALL


def sent_script(program: str, last_line: str = "") -> str:
    """Return a script that runs a module as `__main__`, with its imports, and then a line in its namespace."""
    source = source_text(f"{PACKAGE}.{program}")
    return with_imports(source, f"\n{last_line}\n" * bool(last_line))


def sent_call(program: str, function: str, argument: object) -> str:
    """Return a script that calls a function of a module. The argument travels as JSON."""
    return sent_script(program, f"import json; {function}(json.loads({json.dumps(argument)!r}))")


def with_imports(source: str, end: str = "") -> str:
    """Return a script that includes the modules of `cluster_node` that `source` imports. `end` imports none."""
    prelude = import_prelude(source)
    return f"{prelude}    exec({source + end!r}, globals())\n" if prelude else source + end


@cache
def import_prelude(source: str) -> str:
    """Return the beginning of a block in which a script's imports work; empty if it imports nothing."""
    programs = [module.removeprefix(f"{PACKAGE}.") for module in imported_modules(source)]
    sources = {name: text for program in programs for name, text in module_sources(program).items()}
    return f"{source_text(f'{PACKAGE}.base.embedded')}\n\nwith importable({sources!r}):\n" if sources else ""


def package_manager_script() -> str:
    """Return the script from which Ansible modules get `cluster_node.packages`, as the variable `packages`."""
    return with_imports(f"from {PACKAGE} import packages")


@cache
def firewalls_script() -> str:
    """Return the script from which Ansible modules get the public names of `cluster_node.firewalls.changes`."""
    return with_imports(f"from {PACKAGE}.firewalls.changes import FIREWALLS, FirewallError, needed_changes, undo")


def module_sources(program: str) -> dict[str, str]:
    """Return the text of each module and package that a program needs, by name."""
    names = {name for module in program_modules(program) for name in (module, *parent_packages(module))}
    return {name: source_text(name) for name in sorted(names, key=source_path)}


def program_files(program: str) -> dict[str, str]:
    """Return the content of each file of a program. The keys are paths relative to the program's directory."""
    root = bundled_path(PACKAGE).parent
    texts = {str(source_path(name).relative_to(root)): text for name, text in module_sources(program).items()}
    return {"__main__.py": MAIN_TEMPLATE.format(module=program_modules(program)[0]), **texts}


@cache
def program_modules(program: str) -> tuple[str, ...]:
    """Return a program's main module, then all `cluster_node` modules that it imports.

    Imports inside functions count too.
    """
    names = [f"{PACKAGE}.{program}"]
    for name in names:  # the loop also visits modules that are appended here
        names += dict.fromkeys(
            imported for imported in imported_modules(source_text(name)) if imported not in names
        )
    return tuple(names)


def imported_modules(source: str) -> Iterator[str]:
    """Yield the modules of `cluster_node` that a source text imports."""
    statements = IMPORT_PATTERN.findall(source)
    for node in ast.parse("\n".join(statements)).body:
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names if alias.name.startswith(f"{PACKAGE}."))
        elif isinstance(node, ast.ImportFrom) and f"{node.module}.".startswith(f"{PACKAGE}."):
            submodules = [f"{node.module}.{alias.name}" for alias in node.names]
            yield from (name if module_exists(name) else str(node.module) for name in submodules)


def parent_packages(module: str) -> Iterator[str]:
    """Yield the packages that contain a module, innermost first."""
    while "." in module:
        module = module.rpartition(".")[0]
        yield module


@cache
def module_exists(module: str) -> bool:
    """Return whether a module or package with this name exists."""
    path = bundled_path(PACKAGE).parent.joinpath(*module.split("."))
    return path.is_dir() or path.with_suffix(".py").is_file()


@cache
def source_text(module: str) -> str:
    """Return the source of a module or package."""
    return source_path(module).read_text("utf-8")


@cache
def source_path(module: str) -> Path:
    """Return the file of a module or package. Raise ClusterError if there is none."""
    path = bundled_path(PACKAGE).parent.joinpath(*module.split("."))
    if not module_exists(module):
        raise ClusterError(f"there is no program or module {module}", where=str(path))
    return path / "__init__.py" if path.is_dir() else path.with_suffix(".py")
