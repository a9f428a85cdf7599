"""Host names and certificates of the `server` blocks ("sites") that share a port in nginx."""

import posixpath
import re
from collections.abc import Sequence
from typing import Any

from cluster_cli.operations.adopt.certificates import local_copy
from cluster_cli.operations.adopt.nginx.covered import is_covered
from cluster_cli.operations.adopt.nginx.directives import FOLDER, Directive
from cluster_cli.operations.adopt.source import CopyError, From, Left

CERTIFICATE = ("ssl_certificate", "ssl_certificate_key")
NAME = re.compile(r"(\*\.)?[a-z0-9]([a-z0-9.-]*[a-z0-9])?", re.IGNORECASE)


def host_names(site: Directive, default: Directive) -> list[str]:
    """Return the names of a site that is not the default one."""
    names = [name for line in site.all("server_name") for name in line.args]
    others = [name for line in default.all("server_name") for name in line.args if name not in ("_", "")]
    if not names or not all(NAME.fullmatch(name) for name in names):
        raise CopyError("a `server` block has no `server_name`, or one that is a pattern")
    if others and any(name.startswith("*") for name in names):
        raise CopyError("the names of its `server` blocks overlap")
    return names


def tls(sites: Sequence[Directive], left: list[Left]) -> dict[str, Any]:
    """Return the TLS settings of all sites. The user must copy the certificates to the control machine."""
    same = [site for site in sites if certificate(site) == certificate(sites[0])]
    others = [{"names": host_names(site, sites[0]), **files([site], left)} for site in sites if site not in same]
    versions = [[line for line in site.all("ssl_protocols") if not is_covered(line)] for site in sites]
    if len({bool(lines) for lines in versions}) > 1:
        raise CopyError("its `server` blocks accept different versions of TLS")
    new = [line.source for lines in versions for line in lines]
    minimum = {"minimum": From("1.3", new[0], tuple(new))} if new else {}
    return files(same, left) | ({"certificates": others} if others else {}) | minimum


def certificate(site: Directive) -> tuple[str, ...]:
    """Return the paths of a site's certificate and key.

    Raises CopyError if the site has several certificates, or none.
    """
    found = tuple(line.args[0] for name in CERTIFICATE for line in site.all(name))
    if len(found) != 2 or any("$" in path or ":" in path for path in found):
        raise CopyError("a `server` block has several certificates, or none")
    return found


def files(sites: Sequence[Directive], left: list[Left]) -> dict[str, From]:
    """Return the fields `certificate` and `key`, with the paths of the local copies.

    All of `sites` must use the same certificate and key.
    """
    found = {}
    for field, name in {"certificate": "ssl_certificate", "key": "ssl_certificate_key"}.items():
        lines = [line for site in sites for line in site.all(name)]
        copy = local_copy(posixpath.join(FOLDER, lines[0].args[0]), lines[0].source, left)
        found[field] = From(copy, lines[0].source, tuple(line.source for line in lines))
    return found
