"""Addresses, ports and TLS settings of haproxy's `bind` lines."""

from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import PurePosixPath
from typing import Any

from cluster_cli.operations.adopt.certificates import local_copy
from cluster_cli.operations.adopt.haproxy.sections import Section
from cluster_cli.operations.adopt.listening import EVERYWHERE
from cluster_cli.operations.adopt.source import CopyError, From, Left, SourceLine

# The cluster sets the same or a stricter value for these parameters.
FLAGS = ("ssl", "accept-proxy", "v4v6", "v6only", "no-sslv3", "no-tlsv10", "no-tlsv11", "no-tls-tickets")
VALUES = {"alpn": ("h2,http/1.1", "http/1.1,h2", "h2"), "ssl-min-ver": ("TLSv1.0", "TLSv1.1", "TLSv1.2")}


@dataclass(frozen=True)
class Bind:
    """An address on which a section listens.

    Attributes:
        port: The port number, or 0 for a port range or a Unix socket.
        options: The parameters that follow the address in the `bind` line.
    """

    address: str
    port: int
    options: tuple[str, ...]
    source: SourceLine

    @property
    def is_secure(self) -> bool:
        """Return whether clients use TLS."""
        return "ssl" in self.options


def binds(section: Section) -> Iterator[Bind]:
    """Yield the addresses on which a section listens."""
    for line in section.lines:
        if line.begins("bind"):
            for text in line.words[1].split(","):
                address, _, port = text.rpartition(":")
                address = address.removeprefix("ipv4@").removeprefix("ipv6@").strip("[]")
                is_port = port.isdigit() and not address.startswith(("/", "unix@", "abns@", "fd@"))
                yield Bind(address, int(port) if is_port else 0, line.words[2:], line.source)


def distinct(found: list[Bind]) -> list[Bind]:
    """Return one entry for each address and port.

    An entry that listens on all addresses replaces the other entries with the same port and options.
    """
    everywhere = {(bind.port, bind.options) for bind in found if bind.address in EVERYWHERE}
    kept: dict[tuple[str, int], Bind] = {}
    for bind in found:
        address = "" if (bind.port, bind.options) in everywhere or bind.address in EVERYWHERE else bind.address
        kept.setdefault((address, bind.port), Bind(address, bind.port, bind.options, bind.source))
    return list(kept.values())


def tls(bind: Bind, left: list[Left]) -> dict[str, Any]:
    """Return the TLS settings of a frontend. Raises CopyError if a topology has no field for a parameter."""
    certificates, words = [], iter(bind.options)
    for word in words:
        if word == "name":  # only for statistics
            next(words, "")
        elif word == "crt":
            certificates.append(next(words, ""))
        elif not (word in FLAGS or (word in VALUES and next(words, "") in VALUES[word])):
            raise CopyError(f"a frontend has no field for `{word}` of `bind`")
    if not bind.is_secure:
        return {}
    if not certificates or not all(path.startswith("/") and PurePosixPath(path).suffix for path in certificates):
        raise CopyError("its certificates are not given as absolute paths of files")
    files = [From(local_copy(path, bind.source, left), bind.source) for path in certificates]
    first, *others = [{"certificate": file, "key": file} for file in files]
    return {"tls": first | ({"certificates": others} if others else {})}
