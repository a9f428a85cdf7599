"""Put this program into a bundle: its wheel, the wheels of the packages that it runs with, and an installer."""

import base64
import hashlib
import re
import sys
import sysconfig
import tempfile
import zipfile
from collections.abc import Iterator
from importlib import metadata
from importlib.util import find_spec
from pathlib import Path

from cluster_cli import __version__
from cluster_cli.base.bundle_file import Program
from cluster_cli.base.paths import PACKAGE, bundled_path
from cluster_cli.operations.bundles.tools import run_tool
from cluster_cli.operations.runners import program as runner

DISTRIBUTION = "cluster_toolkit"
DATA = ("ansible.cfg", "playbooks", "roles", "tests/testinfra")  # as pyproject.toml lists them for the wheel
# The extras that have wheels, each with a module that shows whether it is installed here.
EXTRAS = {"acme": "acme", "forecast": "statsmodels", "vsphere": "pyVmomi"}
WHEEL = "Wheel-Version: 1.0\nGenerator: cluster\nRoot-Is-Purelib: true\nTag: py3-none-any\n"
PYTHON = f"{sys.version_info.major}.{sys.version_info.minor}"
INSTALLER = """#!/bin/sh
# Installs the program `cluster` into a directory, without a network. PYTHON names the interpreter.
set -eu
fail() {{ printf 'error: %s\\n  next:  %s\\n' "$1" "$2" >&2; exit 2; }}
[ $# = 1 ] || fail "no directory was given" "$0 DIRECTORY"
bundle=$(cd "$(dirname "$0")" && pwd)
python=${{PYTHON:-python{python}}}
found=$("$python" -c 'import sysconfig as s; print(s.get_python_version(), s.get_platform())') || found=none
[ "$found" = "{python} {machine}" ] ||
    fail "the bundle needs Python {python} on {machine}, and found: $found" "install it, or set PYTHON"
(cd "$bundle" && grep '  python/' SHA256SUMS | sha256sum --check --quiet) ||
    fail "the bundle is damaged" "copy and unpack it again"
"$python" -m venv --without-pip "$1"
"$1/bin/python" "$bundle"/python/{pip}/pip --isolated install --quiet --disable-pip-version-check \\
    --no-index --no-deps --force-reinstall "$bundle"/python/*.whl
echo "installed: $1/bin/cluster"
"""


def collect_program(root: Path) -> Program:
    """Write the directory `python` and the script `install`. The packages have the versions that run here."""
    (folder := root / "python").mkdir()
    extras = ",".join(extra for extra, module in EXTRAS.items() if find_spec(module))
    with tempfile.TemporaryDirectory() as work:
        wheel = write_wheel(Path(work))
        download(folder, f"{wheel}[{extras}]" if extras else str(wheel), "pip")
    pip_wheel = next(folder.glob("pip-*.whl")).name
    (root / "install").write_text(INSTALLER.format(python=PYTHON, machine=sysconfig.get_platform(), pip=pip_wheel))
    (root / "install").chmod(0o755)
    names = (path.name.split("-") for path in sorted(folder.iterdir()))
    return Program(version=__version__, python=PYTHON, packages={name: version for name, version, *_ in names})


def collect_runner_wheels(folder: Path, requirements: str, architecture: str) -> None:
    """Download the packages for the Python of runners."""
    machine = {"amd64": "x86_64", "arm64": "aarch64"}.get(architecture, architecture)
    systems = ("manylinux2014", *(f"manylinux_2_{minor}" for minor in range(17, 42)))  # up to Debian 13's glibc
    options = (f"--python-version={runner.PYTHON_VERSION}", *(f"--platform={it}_{machine}" for it in systems))
    download(folder, *options, *requirements.splitlines())


def download(folder: Path, *arguments: str) -> None:
    """Download wheels, in the versions that run here. Raises ClusterError."""
    with tempfile.NamedTemporaryFile("w") as constraints:
        constraints.write(runner.constraints())
        constraints.flush()
        pip = (
            [sys.executable, "-m", "pip"]
            if find_spec("pip")
            else ["python3", "-m", "pip", "--python", sys.executable]
        )
        options = ("--quiet", "--no-input", "--disable-pip-version-check", "--only-binary=:all:")
        run_tool(
            [*pip, "download", *options, f"--constraint={constraints.name}", f"--dest={folder}", *arguments],
            "the Python packages cannot be downloaded",
            "install pip, and let it reach its index",
        )


def write_wheel(folder: Path) -> Path:
    """Pack the running program as a wheel (PEP 427). An installed program has no sources to build one from."""
    installed, info = metadata.distribution(DISTRIBUTION), f"{DISTRIBUTION}-{__version__}.dist-info"
    files = {name: path.read_bytes() for name, path in program_files()}
    files |= {
        f"{info}/{name}": (installed.read_text(name) or "").encode() for name in ("METADATA", "entry_points.txt")
    }
    files[f"{info}/WHEEL"] = WHEEL.encode()
    record = "".join(f"{name},sha256={record_digest(data)},{len(data)}\n" for name, data in files.items())
    files[f"{info}/RECORD"] = f"{record}{info}/RECORD,,\n".encode()
    executable = {name for name, path in program_files() if path.stat().st_mode & 0o100}
    target = folder / f"{DISTRIBUTION}-{__version__}-py3-none-any.whl"
    with zipfile.ZipFile(target, "w") as wheel:
        for name, data in files.items():
            entry = zipfile.ZipInfo(name)
            entry.external_attr = (0o100755 if name in executable else 0o100644) << 16
            wheel.writestr(entry, data, zipfile.ZIP_DEFLATED)
    return target


def record_digest(data: bytes) -> str:
    """Return a checksum as the file RECORD of a wheel has it."""
    return base64.urlsafe_b64encode(hashlib.sha256(data).digest()).decode().rstrip("=")


def program_files() -> Iterator[tuple[str, Path]]:
    """Yield the name in the wheel and the path of each file of this program."""
    roots = {name: PACKAGE.parent / name for name in ("cluster_cli", "cluster_node")}
    roots |= {f"cluster_cli/bundle/{name}": bundled_path(name) for name in DATA}
    for name, root in roots.items():
        for path in sorted(root.rglob("*")) if root.is_dir() else [root]:
            relative = Path(name, path.relative_to(root)).as_posix()
            if path.is_file() and not re.search(r"/(__pycache__|\.\w+_cache|\.ansible)/", relative):
                yield relative, path
