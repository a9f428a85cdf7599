"""Check that the files and directories that a topology names exist."""

from collections.abc import Iterator
from pathlib import Path

from cluster_cli.topology.model import Ssh, Topology
from cluster_cli.topology.problems import FieldPath, Problem
from cluster_cli.topology.site_pairs import all_pairs
from cluster_cli.topology.walks import backends, endpoints, server_certificates, stores

CERTIFICATE = b"-----BEGIN CERTIFICATE-----"  # RFC 7468 section 5.1
LARGEST_PAGE = 14_000  # bytes; haproxy keeps a whole answer in one buffer of 16 kB (tune.bufsize)
ARMOR = b"-----BEGIN PGP PUBLIC KEY BLOCK-----"  # RFC 9580 section 6.2


def resolve_path(topology: Path, name: str) -> Path:
    """Return the path of a file that the topology names. It is relative to the topology file; ~ is expanded."""
    try:
        return topology.parent / Path(name).expanduser()
    except RuntimeError:  # ~user for an unknown user
        return topology.parent / name


def missing_files(topology: Topology, path: Path) -> Iterator[Problem]:
    """Report files that the topology names but that do not exist. `path` is the topology file."""
    for name, web in topology.web.items():
        if web.site and not exists(resolve_path(path, web.site), folder=True):
            hint = f"create {resolve_path(path, web.site)}, or omit `site` for a default page"
            yield Problem(("web", name, "site"), f"there is no directory {web.site}", hint)
    for at, ssh in ssh_settings(topology) if not topology.is_lab else ():
        if ssh.key and not exists(resolve_path(path, ssh.key), folder=False):
            yield Problem((*at, "key"), f"there is no private key {ssh.key}", "name an existing file")
    yield from site_hooks(topology, path)
    yield from repository_keys(topology, path)
    yield from error_pages(topology, path)
    for at, name in certificate_files(topology):
        if not exists(resolve_path(path, name), folder=False):
            yield Problem(at, f"there is no file {name}", "name an existing file")
        elif at[-2:] == ("s3", "authority") and CERTIFICATE not in resolve_path(path, name).read_bytes():
            yield Problem(at, f"{name} is not a certificate", f"it must contain a line {CERTIFICATE.decode()}")


def site_hooks(topology: Topology, path: Path) -> Iterator[Problem]:
    """Report hooks of second sites that cannot be run."""
    for pair in all_pairs(topology):
        if (hook := pair.settings.hook) and not exists(resolve_path(path, hook), folder=False):
            yield Problem((*pair.path, "hook"), f"there is no file {hook}", "name an existing program")


def repository_keys(topology: Topology, path: Path) -> Iterator[Problem]:
    """Report repositories whose key does not exist, or is not in the format that APT needs."""
    for name, repository in topology.system.repositories.items():
        at, key = ("system", "repositories", name, "signed_by"), resolve_path(path, repository.signed_by)
        if not exists(key, folder=False):
            yield Problem(at, f"there is no file {repository.signed_by}", "name an existing file")
        elif ARMOR not in key.read_bytes():
            what = f"{repository.signed_by} is not an ASCII-armored public key"
            yield Problem(at, what, f"it must contain a line {ARMOR.decode()}: gpg --export --armor KEY")


def error_pages(topology: Topology, path: Path) -> Iterator[Problem]:
    """Report error pages that do not exist, or are larger than a haproxy buffer."""
    for at, _, backend in backends(topology):
        page = resolve_path(path, backend.error_page or "")
        if backend.error_page and not exists(page, folder=False):
            yield Problem((*at, "error_page"), f"there is no file {backend.error_page}", "name an existing file")
        elif backend.error_page and page.stat().st_size > LARGEST_PAGE:
            what = f"{backend.error_page} is larger than {LARGEST_PAGE // 1000} kB, the limit for an error page"
            yield Problem((*at, "error_page"), what, "load pictures and styles from another server")


def certificate_files(topology: Topology) -> Iterator[tuple[FieldPath, str]]:
    """Yield the field path and the file name of each certificate and key that the topology names."""
    for at, _, _, certificate in server_certificates(topology):
        for field in ("certificate", "key"):
            if name := getattr(certificate, field):
                yield (*at, field), name
    for at, endpoint in endpoints(topology):
        if endpoint.ca:
            yield (*at, "ca"), endpoint.ca
    for at, _, backend in backends(topology):
        if backend.tls and backend.tls.authority:
            yield (*at, "tls", "authority"), backend.tls.authority
    acme = topology.certificates.acme
    if acme and acme.authority:
        yield ("certificates", "acme", "authority"), acme.authority
    for at, store in stores(topology):
        if store.s3 and store.s3.authority:
            yield (*at, "s3", "authority"), store.s3.authority


def ssh_settings(topology: Topology) -> Iterator[tuple[FieldPath, Ssh]]:
    """Yield the cluster's and each node's SSH settings with their path. Each of them can name a private key."""
    yield ("ssh",), topology.ssh
    yield from ((("nodes", name, "ssh"), node.ssh) for name, node in topology.nodes.items())


def exists(path: Path, *, folder: bool) -> bool:
    """Return whether this directory or file exists."""
    try:
        return path.is_dir() if folder else path.is_file()
    except (OSError, ValueError):
        return False
