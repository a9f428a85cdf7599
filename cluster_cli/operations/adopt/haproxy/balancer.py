"""Convert the haproxy configuration of one machine to a load balancer of the topology."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from typing import Any

from cluster_cli.operations.adopt.balancer import Balancer, used_backends
from cluster_cli.operations.adopt.haproxy.backends import all_backends
from cluster_cli.operations.adopt.haproxy.binds import binds
from cluster_cli.operations.adopt.haproxy.copies import copies
from cluster_cli.operations.adopt.haproxy.covered import is_covered, shown
from cluster_cli.operations.adopt.haproxy.frontends import HTTPS_PORT, Surroundings, frontends
from cluster_cli.operations.adopt.haproxy.general import client_timeout, is_statistics, process, statistics
from cluster_cli.operations.adopt.haproxy.sections import PROXIES, Section, read
from cluster_cli.operations.adopt.listening import Addresses, is_local
from cluster_cli.operations.adopt.names import unique_names
from cluster_cli.operations.adopt.source import (
    CopyError,
    From,
    Left,
    OmitError,
    SourceLine,
    plain,
    source_lines,
    unexpressed,
)

FORGOTTEN = "it is not in the topology: there is no field for it, or it has no effect"
RANGE = "the firewall does not open these ports; add them to `firewall.open`"


def haproxy_balancer(
    files: Mapping[str, str], addresses: Addresses, statuses: Mapping[str, int]
) -> Balancer | None:
    """Convert haproxy's configuration to a load balancer. Return None if it has no frontend.

    `statuses` has the HTTP status of the last health check of each backend.
    """
    sections, left = read(addresses.node, files)
    pages = [each for each in sections if each.kind in PROXIES and is_statistics(each)]
    proxies = [each for each in sections if each.kind in PROXIES and each not in pages]
    if all(each.kind == "backend" for each in proxies):
        return None
    times = client_timeout(sections)
    names, backends = all_backends(proxies, addresses.nodes, statuses, left)
    around = surroundings(proxies, names, addresses, plain(times.get("client_timeout", "")))
    found, copied, omitted = all_frontends(proxies, around, left)
    copied += [each for each in proxies if each.kind == "backend" and each.name not in names]
    settings = {"frontends": found, "backends": backends, **times, **statistics(pages, left)}
    settings |= general(sections, copied, settings, names, left)
    omitted += without_unused(settings, names, [each for each in proxies if each not in copied], left)
    left += forgotten([each for each in sections if each not in (*omitted, *pages)], settings, left)
    return Balancer(addresses.node, settings, left, opened(copied, found, left))


def surroundings(
    proxies: Sequence[Section], names: Mapping[str, str], addresses: Addresses, client_timeout: str
) -> Surroundings:
    """Return the context for converting frontends. `names` maps original backend names to topology names."""
    named = unique_names((each.name for each in proxies if each.kind != "backend"), "web")
    around = Surroundings(names, named, addresses, "", client_timeout)
    return replace(around, secure=secure(all_frontends(proxies, around, [])[0]))


def general(
    sections: Sequence[Section],
    copied: Sequence[Section],
    settings: Mapping[str, Any],
    names: Mapping[str, str],
    left: list[Left],
) -> dict[str, From]:
    """Return the settings of the process, and `config` with all sections that must be copied."""
    found = settings["frontends"]
    own_tls = uses_tls(copied) and not any("tls" in each for each in found.values())
    fields, blocks = process(sections, left, own_tls=own_tls)
    others = [each for each in sections if each.kind not in (*PROXIES, "defaults", "global")]
    blocks += copies([*others, *copied], names, {*source_lines(found), *source_lines(settings["backends"])}, left)
    if blocks:
        text = "\n".join(each.value for each in blocks)
        fields["config"] = From(text, blocks[0].source, tuple(source_lines(blocks)))
    return fields


def all_frontends(
    proxies: Sequence[Section], around: Surroundings, left: list[Left]
) -> tuple[dict[str, Any], list[Section], list[Section]]:
    """Return the frontends, the sections that must be copied, and those that are left out."""
    found: dict[str, Any] = {}
    copied, omitted = list[Section](), list[Section]()
    for section in (each for each in proxies if each.kind != "backend"):
        title = f"{section.kind} {section.name}"
        try:
            found |= frontends(section, around, left)
        except CopyError as error:
            copied.append(section)
            left.append(Left(section.source, title, f"it is copied as it is: {error}"))
        except OmitError as error:
            omitted.append(section)
            left.append(Left(section.source, title, f"it is left out: {error}"))
    return found, copied, omitted


def secure(found: Mapping[str, Any]) -> str:
    """Return the name of the HTTPS frontend on port 443, or "" if there is none."""
    wanted = (name for name, each in found.items() if "tls" in each and plain(each["bind"]) == HTTPS_PORT)
    return next((name for name in wanted if "mode" not in found[name]), "")


def without_unused(
    settings: dict[str, Any], names: Mapping[str, str], proxies: Sequence[Section], left: list[Left]
) -> list[Section]:
    """Remove the backends that are not used by any frontend or copied haproxy line. Return their sections."""
    used = used_backends(settings["frontends"], plain(settings.get("config", "")))
    for name in [name for name in settings["backends"] if name not in used]:
        del settings["backends"][name]
    unused = [each for each in proxies if each.kind == "backend" and names.get(each.name, "") not in used]
    left += [Left(each.source, f"backend {each.name}", "it is left out: no frontend uses it") for each in unused]
    return unused


def forgotten(sections: Sequence[Section], settings: Mapping[str, Any], left: Collection[Left]) -> list[Left]:
    """Return the lines that would be lost unnoticed.

    These lines are not in the topology, do not match a setting that the cluster makes anyway, and are not in
    `left`.
    """
    lines = [line for section in sections for line in section.lines if not is_covered(line)]
    return unexpressed([Left(line.source, shown(line), FORGOTTEN) for line in lines], settings, left)


def uses_tls(copied: Sequence[Section]) -> bool:
    """Return whether any of the copied sections accepts TLS connections."""
    return any(bind.is_secure for section in copied for bind in binds(section))


def opened(copied: Sequence[Section], frontends: Mapping[str, Any], left: list[Left]) -> dict[int, SourceLine]:
    """Return the ports of copied sections, which the firewall must open besides those of the frontends."""
    known = {plain(each["bind"]) for each in frontends.values()}
    found = [bind for each in copied for bind in binds(each) if not is_local(bind.address)]
    left += [
        Left(bind.source, "bind", RANGE)
        for bind in found
        if not bind.port and not bind.address.startswith(("/", "unix@"))
    ]
    return {bind.port: bind.source for bind in found if bind.port and bind.port not in known}
