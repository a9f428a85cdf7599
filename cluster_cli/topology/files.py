"""Check the files and directories to which a topology refers: they must exist and be usable."""

from collections.abc import Iterator
from pathlib import Path

from cluster_cli.topology.local_files import LocalFile, local_files
from cluster_cli.topology.machines import Opentofu
from cluster_cli.topology.model import Topology
from cluster_cli.topology.path_types import LOGIN_KEY
from cluster_cli.topology.problems import Problem
from cluster_cli.topology.rule_files import check_rule_file

PEM_HEADER = b"-----BEGIN CERTIFICATE-----"  # RFC 7468 section 5.1
MAX_ERROR_PAGE_BYTES = 14_000  # the whole response must fit in one haproxy buffer of 16 kB (tune.bufsize)
PGP_HEADER = b"-----BEGIN PGP PUBLIC KEY BLOCK-----"  # RFC 9580 section 6.2
STATE_FOLDER = "opentofu-state"  # next to the topology; the root module that calls the user's module
# Playbooks have their own rules. `cluster bundle` writes its file, and only some commands need the others.
CHECKED_WHEN_USED = (("playbooks",), ("system", "bundle"), ("runners",))


def resolve_path(topology: Path, name: str) -> Path:
    """Resolve a file name from the topology. A relative name starts at the topology's directory. ~ is expanded."""
    try:
        return topology.parent / Path(name).expanduser()
    except RuntimeError:  # the name starts with ~user, and that user does not exist
        return topology.parent / name


def file_problems(topology: Topology, path: Path) -> Iterator[Problem]:
    """Report missing or unusable files to which the topology refers. `path` is the topology file."""
    for file in local_files(topology):
        found = resolve_path(path, file.name)
        if any(exists(found, folder=shape == "directory") for shape in file.shape.split(" or ")):
            yield from content_problems(file, found)
        elif file.field[-1] != "program" and not any(file.field[: len(it)] == it for it in CHECKED_WHEN_USED):
            noun = "private key" if file.kind == LOGIN_KEY else file.shape
            yield Problem(file.field, f"there is no {noun} {file.name}", f"specify an existing {file.shape}")
    yield from rule_file_problems(topology, path)
    yield from published_projects(topology, path)


def published_projects(topology: Topology, path: Path) -> Iterator[Problem]:
    """Report a site whose directory contains the topology, and so the cluster's secrets."""
    for name, web in topology.web.items():
        if web.site and path.parent.resolve().is_relative_to(resolve_path(path, web.site).resolve()):
            message = f"{web.site} contains the topology, which would be published with the cluster's other files"
            yield Problem(("web", name, "site"), message, "move the site's files into a directory of their own")


def content_problems(file: LocalFile, found: Path) -> Iterator[Problem]:
    """Report a certificate or a repository's key that has another format, and an error page that is too large."""
    if file.field[-2:] == ("s3", "authority") and PEM_HEADER not in found.read_bytes():
        hint = f"it must contain the line {PEM_HEADER.decode()}"
        yield Problem(file.field, f"{file.name} is not a certificate", hint)
    elif file.field[-1] == "signed_by" and PGP_HEADER not in found.read_bytes():
        hint = f"it must contain the line {PGP_HEADER.decode()}; run `gpg --export --armor KEY`"
        yield Problem(file.field, f"{file.name} is not an ASCII-armored public key", hint)
    elif file.field[-1] == "error_page" and found.stat().st_size > MAX_ERROR_PAGE_BYTES:
        message = f"{file.name} is larger than {MAX_ERROR_PAGE_BYTES // 1000} kB, the limit for an error page"
        yield Problem(file.field, message, "load images and stylesheets from another server")


def rule_file_problems(topology: Topology, path: Path) -> Iterator[Problem]:
    """Report files with Prometheus rules that are listed twice, or have another format."""
    files = rule_files(topology, path)
    for index, name in enumerate(topology.monitoring.rules if topology.monitoring else ()):
        field_path, file = ("monitoring", "rules", index), files[index]
        if not exists(file, folder=False):
            continue
        if any(exists(other, folder=False) and file.samefile(other) for other in files[:index]):
            yield Problem(field_path, f"{name} is listed twice", "remove the duplicate")
        else:
            try:
                check_rule_file(file)
            except ValueError as error:
                hint = 'see "Alerting rules" in the documentation of Prometheus'
                yield Problem(field_path, f"{name} is not a file with rules: {error}", hint)


def rule_files(topology: Topology, path: Path) -> list[Path]:
    """Return the user's files with Prometheus rules. `path` is the topology file."""
    return [resolve_path(path, name) for name in (topology.monitoring.rules if topology.monitoring else ())]


def module_files(topology: Topology, path: Path) -> Iterator[Path]:
    """Yield the files of the module that creates the machines, and its state. Downloaded plugins are left out."""
    if isinstance(settings := topology.provider_settings, Opentofu):
        for folder in (resolve_path(path, settings.module), path.parent / STATE_FOLDER):
            for file in sorted(folder.rglob("*")):
                is_derived = {".terraform", ".git"} & set(file.relative_to(folder).parts)
                if file.is_file() and not is_derived and file.suffix != ".backup":
                    yield file


def exists(path: Path, *, folder: bool) -> bool:
    """Return whether the path is an existing directory (if `folder` is true) or an existing file."""
    try:
        return path.is_dir() if folder else path.is_file()
    except (OSError, ValueError):
        return False
