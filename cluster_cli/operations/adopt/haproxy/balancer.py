"""Convert the haproxy configuration of one machine to a load balancer of the topology."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from typing import Any

from cluster_cli.operations.adopt.balancer import Balancer, used_backends
from cluster_cli.operations.adopt.haproxy.backends import convert_backends
from cluster_cli.operations.adopt.haproxy.binds import parse_binds
from cluster_cli.operations.adopt.haproxy.copies import copy_sections
from cluster_cli.operations.adopt.haproxy.covered import display_text, is_covered
from cluster_cli.operations.adopt.haproxy.frontends import HTTPS_PORT, FrontendContext, convert_frontends
from cluster_cli.operations.adopt.haproxy.general import (
    client_timeout,
    convert_global,
    convert_statistics,
    is_statistics,
)
from cluster_cli.operations.adopt.haproxy.obstacles import sections_to_copy
from cluster_cli.operations.adopt.haproxy.sections import PROXY_KINDS, Section, parse_sections
from cluster_cli.operations.adopt.listening import Addresses, is_local
from cluster_cli.operations.adopt.names import unique_names
from cluster_cli.operations.adopt.source import (
    CopyError,
    OmitError,
    ReviewNote,
    Sourced,
    SourceLine,
    source_lines,
    strip_sources,
    unaccounted_lines,
)

NOT_CONVERTED = "it is not in the topology: there is no field for it, or it has no effect"
COPIED = "it is copied as it is: "
PORTS_NOT_OPENED = "the firewall does not open these ports; add them to `firewall.open`"


def haproxy_balancer(
    files: Mapping[str, str], addresses: Addresses, edited_files: Collection[str] = ()
) -> Balancer | None:
    """Convert haproxy's configuration to a load balancer. Return None if it has no frontend.

    `edited_files` has the paths of the files of the haproxy package that somebody has edited.
    """
    sections, notes = parse_sections(addresses.node, files, edited_files)
    statistics_pages = [section for section in sections if section.kind in PROXY_KINDS and is_statistics(section)]
    proxies = [section for section in sections if section.kind in PROXY_KINDS and section not in statistics_pages]
    if all(section.kind == "backend" for section in proxies):
        return None
    timeout_fields = client_timeout(sections)
    copied = []
    for section, reason in sections_to_copy(sections):
        if section not in statistics_pages:
            copied.append(section)
            notes.append(ReviewNote(section.source, f"{section.kind} {section.name}", f"{COPIED}{reason}"))
    timeout = strip_sources(timeout_fields.get("client_timeout", ""))
    names, backends, frontend_fields, copied, omitted = convert_proxies(proxies, copied, addresses, timeout, notes)
    settings = {
        "frontends": frontend_fields,
        "backends": backends,
        **timeout_fields,
        **convert_statistics(statistics_pages, notes),
    }
    settings |= global_fields(sections, copied, settings, names, notes)
    omitted += remove_unused_backends(
        settings, names, [section for section in proxies if section not in copied], notes
    )
    notes += unconverted_lines(
        [section for section in sections if section not in (*omitted, *statistics_pages)], settings, notes
    )
    return Balancer(addresses.node, settings, notes, ports_to_open(copied, frontend_fields, notes))


def convert_proxies(
    proxies: Sequence[Section],
    copied: Sequence[Section],
    addresses: Addresses,
    timeout: str,
    all_notes: list[ReviewNote],
) -> tuple[dict[str, str], dict[str, Any], dict[str, Any], list[Section], list[Section]]:
    """Convert the sections that are not in `copied`. `timeout` is the client timeout of the load balancer.

    Returns:
        The topology name for each original backend name, the backends, the frontends, all sections that must be
        copied to `config`, and the sections that are omitted.
    """
    notes: list[ReviewNote] = []
    names, backends = convert_backends(proxies, copied, addresses.nodes, notes)
    frontends = [section for section in proxies if section.kind != "backend" and section not in copied]
    http_backends = [name for name, fields in backends.items() if "mode" not in fields]
    frontend_names = unique_names((section.name for section in proxies if section.kind != "backend"), "web")
    context = FrontendContext(names, http_backends, frontend_names, addresses, "", timeout)
    context = replace(
        context, https_frontend=find_https_frontend(convert_all_frontends(frontends, context, [])[0])
    )
    frontend_fields, refused, omitted = convert_all_frontends(frontends, context, notes)
    # A copied `listen` section is a backend too, so its converted backend must go.
    if listens := [section for section in refused if section.kind == "listen" and section.name in names]:
        all_notes += [note for note in notes if note.source in [section.source for section in listens]]
        return convert_proxies(proxies, [*copied, *listens], addresses, timeout, all_notes)
    all_notes += notes
    refused += [section for section in proxies if section.kind == "backend" and section.name not in names]
    return names, backends, frontend_fields, [item for item in proxies if item in (*copied, *refused)], omitted


def global_fields(
    sections: Sequence[Section],
    copied: Sequence[Section],
    settings: Mapping[str, Any],
    names: Mapping[str, str],
    notes: list[ReviewNote],
) -> dict[str, Sourced]:
    """Return the process-wide settings, and a `config` field with all sections that must be copied."""
    frontend_fields = settings["frontends"]
    own_tls = uses_tls(copied) and not any("tls" in item for item in frontend_fields.values())
    fields, blocks = convert_global(sections, notes, copy_tls_defaults=own_tls)
    other_sections = [item for item in sections if item.kind not in (*PROXY_KINDS, "defaults", "global")]
    blocks += copy_sections(
        [*other_sections, *copied],
        names,
        {*source_lines(frontend_fields), *source_lines(settings["backends"])},
        notes,
    )
    if blocks:
        text = "\n".join(item.value for item in blocks)
        fields["config"] = Sourced(text, blocks[0].source, tuple(source_lines(blocks)))
    return fields


def convert_all_frontends(
    sections: Sequence[Section], context: FrontendContext, notes: list[ReviewNote]
) -> tuple[dict[str, Any], list[Section], list[Section]]:
    """Return the frontends, the sections that must be copied to `config`, and the sections that are omitted."""
    converted: dict[str, Any] = {}
    copied, omitted = list[Section](), list[Section]()
    for section in sections:
        title = f"{section.kind} {section.name}"
        try:
            converted |= convert_frontends(section, context, notes)
        except CopyError as error:
            copied.append(section)
            notes.append(ReviewNote(section.source, title, f"{COPIED}{error}"))
        except OmitError as error:
            omitted.append(section)
            notes.append(ReviewNote(section.source, title, f"it is left out: {error}"))
    return converted, copied, omitted


def find_https_frontend(converted: Mapping[str, Any]) -> str:
    """Return the name of the HTTPS frontend on port 443, or "" if there is none."""
    candidates = (
        name
        for name, frontend in converted.items()
        if "tls" in frontend and strip_sources(frontend["bind"]) == HTTPS_PORT
    )
    return next((name for name in candidates if "mode" not in converted[name]), "")


def remove_unused_backends(
    settings: dict[str, Any], names: Mapping[str, str], proxies: Sequence[Section], notes: list[ReviewNote]
) -> list[Section]:
    """Remove the backends that no frontend and no line in `config` refers to. Return their sections."""
    used = used_backends(settings["frontends"], strip_sources(settings.get("config", "")))
    for name in [name for name in settings["backends"] if name not in used]:
        del settings["backends"][name]
    unused = [
        section for section in proxies if section.kind == "backend" and names.get(section.name, "") not in used
    ]
    notes += [
        ReviewNote(section.source, f"backend {section.name}", "it is left out: no frontend uses it")
        for section in unused
    ]
    return unused


def unconverted_lines(
    sections: Sequence[Section], settings: Mapping[str, Any], notes: Collection[ReviewNote]
) -> list[ReviewNote]:
    """Return notes for the lines that would otherwise be lost unnoticed.

    A line would be lost if three conditions hold: it is not in the topology, it does not match a setting that
    `cluster` applies anyway, and none of the existing review notes (`notes`) mentions it.
    """
    lines = [line for section in sections for line in section.lines if not is_covered(line)]
    return unaccounted_lines(
        [ReviewNote(line.source, display_text(line), NOT_CONVERTED) for line in lines], settings, notes
    )


def uses_tls(copied: Sequence[Section]) -> bool:
    """Return whether any of the copied sections accepts TLS connections."""
    return any(bind.is_secure for section in copied for bind in parse_binds(section))


def ports_to_open(
    copied: Sequence[Section], frontends: Mapping[str, Any], notes: list[ReviewNote]
) -> dict[int, SourceLine]:
    """Return the additional ports that the firewall must open for the sections that are copied to `config`."""
    frontend_ports = {strip_sources(item["bind"]) for item in frontends.values()}
    external_binds = [bind for item in copied for bind in parse_binds(item) if not is_local(bind.address)]
    notes += [
        ReviewNote(bind.source, "bind", PORTS_NOT_OPENED)
        for bind in external_binds
        if not bind.port and not bind.address.startswith(("/", "unix@"))
    ]
    return {bind.port: bind.source for bind in external_binds if bind.port and bind.port not in frontend_ports}
