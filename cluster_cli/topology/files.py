"""Check the files and directories to which a topology refers: they must exist and be usable."""

from collections.abc import Iterator
from pathlib import Path

from cluster_cli.topology.machines import Opentofu, Vsphere
from cluster_cli.topology.model import Ssh, Topology
from cluster_cli.topology.problems import FieldPath, Problem
from cluster_cli.topology.rule_files import check_rule_file
from cluster_cli.topology.site_pairs import all_pairs
from cluster_cli.topology.walks import backends, endpoints, server_certificates, stores

PEM_HEADER = b"-----BEGIN CERTIFICATE-----"  # RFC 7468 section 5.1
MAX_ERROR_PAGE_BYTES = 14_000  # the whole response must fit in one haproxy buffer of 16 kB (tune.bufsize)
PGP_HEADER = b"-----BEGIN PGP PUBLIC KEY BLOCK-----"  # RFC 9580 section 6.2
STATE_FOLDER = "opentofu-state"  # next to the topology; the root module that calls the user's module


def resolve_path(topology: Path, name: str) -> Path:
    """Resolve a file name from the topology. A relative name starts at the topology's directory. ~ is expanded."""
    try:
        return topology.parent / Path(name).expanduser()
    except RuntimeError:  # the name starts with ~user, and that user does not exist
        return topology.parent / name


def file_problems(topology: Topology, path: Path) -> Iterator[Problem]:
    """Report missing or unusable files to which the topology refers. `path` is the topology file."""
    for name, web in topology.web.items():
        if web.site and not exists(resolve_path(path, web.site), folder=True):
            hint = f"create {resolve_path(path, web.site)}, or omit `site` for a default page"
            yield Problem(("web", name, "site"), f"there is no directory {web.site}", hint)
    for field_path, ssh in ssh_settings(topology) if not topology.traits.on_this_machine else ():
        for field, key in (("key", ssh.key), ("jump_key", ssh.jump_key)):
            if key and not exists(resolve_path(path, key), folder=False):
                yield Problem((*field_path, field), f"there is no private key {key}", "specify an existing file")
    settings = topology.provider_settings
    if isinstance(settings, Opentofu) and not exists(resolve_path(path, settings.module), folder=True):
        message, hint = f"there is no directory {settings.module}", "specify the directory of your module"
        yield Problem((topology.traits.section, "module"), message, hint)
    if (archive := topology.hadoop and topology.hadoop.local_source) and not exists(
        resolve_path(path, archive), folder=False
    ):
        yield Problem(("hadoop", "source"), f"there is no file {archive}", "specify Apache's binary archive")
    search = topology.logs and topology.logs.search
    if search and search.local_source and not exists(resolve_path(path, search.local_source), folder=False):
        yield Problem(
            ("logs", "search", "source"), f"there is no file {search.source}", "specify an existing archive"
        )
    yield from site_hook_problems(topology, path)
    yield from repository_key_problems(topology, path)
    yield from error_page_problems(topology, path)
    yield from rule_file_problems(topology, path)
    for field_path, name in kubernetes_files(topology):
        if not any(exists(resolve_path(path, name), folder=is_folder) for is_folder in (False, True)):
            yield Problem(field_path, f"there is no {name}", "specify an existing file or directory")
    if (name := topology.spark.local_archive if topology.spark else "") and not exists(
        resolve_path(path, name), folder=False
    ):
        yield Problem(("spark", "source"), f"there is no file {name}", "specify an existing archive")
    existing = topology.zabbix and topology.zabbix.existing
    if existing and (name := existing.authority or "") and not exists(resolve_path(path, name), folder=False):
        yield Problem(("zabbix", "existing", "authority"), f"there is no file {name}", "specify an existing file")
    for field_path, name in certificate_files(topology):
        if not exists(resolve_path(path, name), folder=False):
            yield Problem(field_path, f"there is no file {name}", "specify an existing file")
        elif field_path[-2:] == ("s3", "authority") and PEM_HEADER not in resolve_path(path, name).read_bytes():
            yield Problem(
                field_path, f"{name} is not a certificate", f"it must contain the line {PEM_HEADER.decode()}"
            )


def kubernetes_files(topology: Topology, *, with_sources: bool = True) -> Iterator[tuple[FieldPath, str]]:
    """Yield the field path and the name of each local file or directory of the section `kubernetes`."""
    if not (kubernetes := topology.kubernetes):
        return
    yield from ((("kubernetes", "manifests", index), name) for index, name in enumerate(kubernetes.manifests))
    for release, chart in kubernetes.charts.items():
        names = {"chart": chart.chart if chart.is_local else None, "values": chart.values}
        yield from ((("kubernetes", "charts", release, field), name) for field, name in names.items() if name)
    for field in ("programs", "helm", "archives") if with_sources else ():
        if (name := getattr(kubernetes.sources, field)) and not name.startswith(("http://", "https://")):
            yield ("kubernetes", "sources", field), name


def site_hook_problems(topology: Topology, path: Path) -> Iterator[Problem]:
    """Report each `second_site.hook` whose file does not exist."""
    for pair in all_pairs(topology):
        if (hook := pair.settings.hook) and not exists(resolve_path(path, hook), folder=False):
            yield Problem((*pair.path, "hook"), f"there is no file {hook}", "specify an existing program")


def repository_key_problems(topology: Topology, path: Path) -> Iterator[Problem]:
    """Report repositories whose key does not exist, or is not in the format that APT needs."""
    for name, repository in topology.system.repositories.items():
        field_path, key = ("system", "repositories", name, "signed_by"), resolve_path(path, repository.signed_by)
        if not exists(key, folder=False):
            yield Problem(field_path, f"there is no file {repository.signed_by}", "specify an existing file")
        elif PGP_HEADER not in key.read_bytes():
            message = f"{repository.signed_by} is not an ASCII-armored public key"
            yield Problem(
                field_path,
                message,
                f"it must contain the line {PGP_HEADER.decode()}; run `gpg --export --armor KEY`",
            )


def error_page_problems(topology: Topology, path: Path) -> Iterator[Problem]:
    """Report error pages that do not exist, or are larger than a haproxy buffer."""
    for field_path, _, backend in backends(topology):
        page = resolve_path(path, backend.error_page or "")
        if backend.error_page and not exists(page, folder=False):
            yield Problem(
                (*field_path, "error_page"), f"there is no file {backend.error_page}", "specify an existing file"
            )
        elif backend.error_page and page.stat().st_size > MAX_ERROR_PAGE_BYTES:
            message = (
                f"{backend.error_page} is larger than {MAX_ERROR_PAGE_BYTES // 1000} kB, "
                "the limit for an error page"
            )
            yield Problem((*field_path, "error_page"), message, "load images and stylesheets from another server")


def rule_file_problems(topology: Topology, path: Path) -> Iterator[Problem]:
    """Report files with Prometheus rules that do not exist, are listed twice, or have another format."""
    files = rule_files(topology, path)
    for index, name in enumerate(topology.monitoring.rules if topology.monitoring else ()):
        field_path, file = ("monitoring", "rules", index), files[index]
        if not exists(file, folder=False):
            yield Problem(field_path, f"there is no file {name}", "list each existing file by its name")
        elif any(exists(other, folder=False) and file.samefile(other) for other in files[:index]):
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


def certificate_files(topology: Topology) -> Iterator[tuple[FieldPath, str]]:
    """Yield the field path and the file name of each certificate and private key in the topology."""
    for field_path, _, _, certificate in server_certificates(topology):
        for field in ("certificate", "key"):
            if name := getattr(certificate, field):
                yield (*field_path, field), name
    for field_path, endpoint in endpoints(topology):
        if endpoint.ca:
            yield (*field_path, "ca"), endpoint.ca
    for field_path, _, backend in backends(topology):
        if backend.tls and backend.tls.authority:
            yield (*field_path, "tls", "authority"), backend.tls.authority
    for job, target in topology.monitoring.targets.items() if topology.monitoring else ():
        if target.tls and target.tls.authority:
            yield ("monitoring", "targets", job, "tls", "authority"), target.tls.authority
    if isinstance(settings := topology.provider_settings, Vsphere) and settings.authority:
        yield (topology.traits.section, "authority"), settings.authority
    acme = topology.certificates.acme
    if acme and acme.authority:
        yield ("certificates", "acme", "authority"), acme.authority
    for field_path, store in stores(topology):
        if store.s3 and store.s3.authority:
            yield (*field_path, "s3", "authority"), store.s3.authority


def ssh_settings(topology: Topology) -> Iterator[tuple[FieldPath, Ssh]]:
    """Yield the SSH settings of the cluster and of each node, with their field paths."""
    yield ("ssh",), topology.ssh
    yield from ((("nodes", name, "ssh"), node.ssh) for name, node in topology.nodes.items())


def exists(path: Path, *, folder: bool) -> bool:
    """Return whether the path is an existing directory (if `folder` is true) or an existing file."""
    try:
        return path.is_dir() if folder else path.is_file()
    except (OSError, ValueError):
        return False
