"""Programs of the package `cluster_node`, in the form in which roles install them on nodes."""

import ast
import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.paths import shipped

PACKAGE = "cluster_node"
# Statements that import from the package. Parsing only these is much faster than parsing whole files.
IMPORT = re.compile(rf"^ *((?:from|import) {PACKAGE}\b[^(\n]*(?:\([^)]*\))?)", re.MULTILINE)
VALIDATE = "python3 -m py_compile %s"
CALL = '\n\nif __name__ == "__main__":\n    raise SystemExit(main())\n'
# The program writes no bytecode, because `cluster up` would mistake new files for manual changes. The Ansible
# module `managed_files` compiles it instead.
START = '''"""Start the program."""

import sys

sys.dont_write_bytecode = True
from {module} import main

raise SystemExit(main())
'''
# Code for scripts that are sent to a node over SSH. It writes the result of `files_of` to a directory.
UNPACK = """
import os
def unpack(files, folder):
    for name, text in files.items():
        path = os.path.join(folder, name)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
"""


def managed_files(program: str, path: str) -> list[dict[str, Any]]:
    """Return the files of a program as the Ansible module `managed_files` expects them.

    Args:
        path: Where to install the program: a file, or a directory if it imports other modules of `cluster_node`.
    """
    if len(modules(program)) == 1:
        return [{"path": path, "content": text_of(program), "validate": VALIDATE}]
    files = files_of(program).items()
    return [
        {"path": f"{path}/{name}", "content": text, "validate": VALIDATE, "folder": path} for name, text in files
    ]


def text_of(program: str) -> str:
    """Return the source of a program as a single script.

    Raise ClusterError if the program imports other modules of `cluster_node`.

    Args:
        program: The name of a module below `cluster_node` that has a function `main`.
    """
    first, *others = modules(program)
    if others:
        what = f"the program {program} has several files, so it cannot be sent as one script"
        raise ClusterError(what, why=f"it imports {', '.join(others)}", hint="install it in a directory")
    return source(first).read_text(encoding="utf-8") + CALL


def files_of(program: str) -> dict[str, str]:
    """Return the texts of all files of a program by their paths in its directory."""
    needed = modules(program)
    paths = {source(name) for module in needed for name in (module, *packages(module))}
    texts = {str(path.relative_to(shipped(PACKAGE).parent)): path.read_text("utf-8") for path in sorted(paths)}
    return {"__main__.py": START.format(module=needed[0]), **texts}


@cache
def modules(program: str) -> tuple[str, ...]:
    """Return the module of a program, and all modules of `cluster_node` that it imports, even inside functions."""
    names = [f"{PACKAGE}.{program}"]
    for name in names:  # the loop also visits modules that are appended here
        names += dict.fromkeys(imported for imported in imports(source(name)) if imported not in names)
    return tuple(names)


def imports(path: Path) -> Iterator[str]:
    """Yield the modules of `cluster_node` that a file imports."""
    statements = IMPORT.findall(path.read_text(encoding="utf-8"))
    for node in ast.parse("\n".join(statements), str(path)).body:
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names if alias.name.startswith(f"{PACKAGE}."))
        elif isinstance(node, ast.ImportFrom) and f"{node.module}.".startswith(f"{PACKAGE}."):
            below = [f"{node.module}.{alias.name}" for alias in node.names]
            yield from (name if exists(name) else str(node.module) for name in below)


def packages(module: str) -> Iterator[str]:
    """Yield the packages that a module is in."""
    while "." in module:
        module = module.rpartition(".")[0]
        yield module


def exists(module: str) -> bool:
    """Return whether there is such a module or package."""
    path = shipped(PACKAGE).parent.joinpath(*module.split("."))
    return path.is_dir() or path.with_suffix(".py").is_file()


def source(module: str) -> Path:
    """Return the file of a module or package. Raise ClusterError if there is none."""
    path = shipped(PACKAGE).parent.joinpath(*module.split("."))
    if not exists(module):
        raise ClusterError(f"there is no program or module {module}", where=str(path))
    return path / "__init__.py" if path.is_dir() else path.with_suffix(".py")
