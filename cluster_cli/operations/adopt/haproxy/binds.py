"""Parse the addresses, ports and TLS settings in haproxy's `bind` lines."""

from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import PurePosixPath
from typing import Any

from cluster_cli.operations.adopt.certificates import local_copy_path
from cluster_cli.operations.adopt.haproxy.sections import Section
from cluster_cli.operations.adopt.listening import WILDCARD_ADDRESSES
from cluster_cli.operations.adopt.source import CopyError, ReviewNote, Sourced, SourceLine

# These parameters need not be copied, because `cluster` sets the same or a stricter value.
COVERED_FLAGS = ("ssl", "accept-proxy", "v4v6", "v6only", "no-sslv3", "no-tlsv10", "no-tlsv11", "no-tls-tickets")
COVERED_VALUES = {"alpn": ("h2,http/1.1", "http/1.1,h2", "h2"), "ssl-min-ver": ("TLSv1.0", "TLSv1.1", "TLSv1.2")}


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


def parse_binds(section: Section) -> Iterator[Bind]:
    """Yield the addresses on which a section listens."""
    for line in section.lines:
        if line.starts_with("bind"):
            for text in line.words[1].split(","):
                address, _, port = text.rpartition(":")
                address = address.removeprefix("ipv4@").removeprefix("ipv6@").strip("[]")
                is_port = port.isdigit() and not address.startswith(("/", "unix@", "abns@", "fd@"))
                yield Bind(address, int(port) if is_port else 0, line.words[2:], line.source)


def distinct_binds(all_binds: list[Bind]) -> list[Bind]:
    """Return one entry for each address and port.

    An entry that listens on all addresses replaces the other entries with the same port and options.
    """
    wildcards = {(bind.port, bind.options) for bind in all_binds if bind.address in WILDCARD_ADDRESSES}
    unique: dict[tuple[str, int], Bind] = {}
    for bind in all_binds:
        address = (
            "" if (bind.port, bind.options) in wildcards or bind.address in WILDCARD_ADDRESSES else bind.address
        )
        unique.setdefault((address, bind.port), Bind(address, bind.port, bind.options, bind.source))
    return list(unique.values())


def tls_fields(bind: Bind, notes: list[ReviewNote]) -> dict[str, Any]:
    """Return the TLS settings of a frontend. Raises CopyError if a topology has no field for a parameter."""
    certificates, options = [], iter(bind.options)
    for word in options:
        if word == "name":  # the name only appears in statistics, so it is skipped
            next(options, "")
        elif word == "crt":
            certificates.append(next(options, ""))
        elif not (word in COVERED_FLAGS or (word in COVERED_VALUES and next(options, "") in COVERED_VALUES[word])):
            raise CopyError(f"a frontend has no field for the `bind` parameter `{word}`")
    if not bind.is_secure:
        return {}
    if not certificates or not all(path.startswith("/") and PurePosixPath(path).suffix for path in certificates):
        raise CopyError("its certificates are not given as absolute file paths")
    files = [Sourced(local_copy_path(path, bind.source, notes), bind.source) for path in certificates]
    first, *others = [{"certificate": file, "key": file} for file in files]
    return {"tls": first | ({"certificates": others} if others else {})}
