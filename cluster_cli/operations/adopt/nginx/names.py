"""Convert the host names and certificates of the nginx `server` blocks ("sites") that share a port."""

import posixpath
import re
from collections.abc import Sequence
from typing import Any

from cluster_cli.operations.adopt.certificates import local_copy_path
from cluster_cli.operations.adopt.nginx.covered import is_covered
from cluster_cli.operations.adopt.nginx.directives import CONFIG_DIR, Directive
from cluster_cli.operations.adopt.source import CopyError, ReviewNote, Sourced

CERTIFICATE_DIRECTIVES = ("ssl_certificate", "ssl_certificate_key")
HOST_NAME = re.compile(r"(\*\.)?[a-z0-9]([a-z0-9.-]*[a-z0-9])?", re.IGNORECASE)


def host_names(site: Directive, default: Directive) -> list[str]:
    """Return the host names of `site`, which is not the port's default site."""
    names = [name for line in site.all("server_name") for name in line.args]
    default_names = [name for line in default.all("server_name") for name in line.args if name not in ("_", "")]
    if not names or not all(HOST_NAME.fullmatch(name) for name in names):
        raise CopyError("a `server` block has no `server_name`, or uses a pattern as its name")
    if default_names and any(name.startswith("*") or name in default_names for name in names):
        raise CopyError("the host names of its `server` blocks overlap")
    return names


def tls_settings(sites: Sequence[Directive], notes: list[ReviewNote]) -> dict[str, Any]:
    """Return the TLS settings of all sites. The user must copy the certificates to the control machine."""
    default_sites = [site for site in sites if certificate_paths(site) == certificate_paths(sites[0])]
    others = [
        {"names": host_names(site, sites[0]), **certificate_fields([site], notes)}
        for site in sites
        if site not in default_sites
    ]
    versions = [[line for line in site.all("ssl_protocols") if not is_covered(line)] for site in sites]
    if len({bool(lines) for lines in versions}) > 1:
        raise CopyError("its `server` blocks accept different versions of TLS")
    version_sources = [line.source for lines in versions for line in lines]
    minimum = {"minimum": Sourced("1.3", version_sources[0], tuple(version_sources))} if version_sources else {}
    return certificate_fields(default_sites, notes) | ({"certificates": others} if others else {}) | minimum


def certificate_paths(site: Directive) -> tuple[str, ...]:
    """Return the paths of a site's certificate and key.

    Raises CopyError if the site has several certificates, or none.
    """
    paths = tuple(line.args[0] for name in CERTIFICATE_DIRECTIVES for line in site.all(name))
    if len(paths) != 2 or any("$" in path or ":" in path for path in paths):
        raise CopyError("a `server` block has several certificates, or none")
    return paths


def certificate_fields(sites: Sequence[Directive], notes: list[ReviewNote]) -> dict[str, Sourced]:
    """Return the fields `certificate` and `key`, with the paths of the local copies.

    All of `sites` must use the same certificate and key.
    """
    fields = {}
    for field, name in {"certificate": "ssl_certificate", "key": "ssl_certificate_key"}.items():
        lines = [line for site in sites for line in site.all(name)]
        copy = local_copy_path(posixpath.join(CONFIG_DIR, lines[0].args[0]), lines[0].source, notes)
        fields[field] = Sourced(copy, lines[0].source, tuple(line.source for line in lines))
    return fields
