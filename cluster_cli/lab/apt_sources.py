"""The package mirrors of this machine, so that nodes use the same ones."""

import platform
import re
from collections.abc import Iterator, Mapping
from pathlib import Path

from cluster_cli.lab.command import run_unchecked
from cluster_cli.lab.host import program_path

APT = Path("/etc/apt")
SUITE_SUFFIXES = ("", "-updates", "-security", "/updates")
ROLLING_SUITES = ("sid", "unstable")  # these include updates and security fixes
COMPONENTS = ("main", "contrib", "non-free", "non-free-firmware")
LOOPBACK = r"//(127\.|localhost|\[::1\])"
COPIED_OPTIONS = r'(Acquire::(?:https?::Proxy|Check-Valid-Until|Check-Date)) "([^"]+)";'


def host_sources(suite: str, apt: Path = APT) -> list[str]:
    """Return sources for a suite, its updates and security fixes, from the mirrors that this Debian host uses.

    Empty if the host is not Debian or its sources cannot be parsed. mmdebstrap then uses its default.
    """
    release = _os_release()
    codename = release.get("VERSION_CODENAME", "")
    if release.get("ID") != "debian" or not codename:
        return []
    paths = [
        apt / "sources.list",
        *sorted(apt.glob("sources.list.d/*.list")),
        *apt.glob("sources.list.d/*.sources"),
    ]
    texts = [(path.suffix, path.read_text()) for path in paths if path.is_file()]
    return translated(texts, codename, suite)


def translated(texts: list[tuple[str, str]], codename: str, suite: str) -> list[str]:
    """Return the Debian sources in the texts, with the host's codename replaced by the suite.

    Third-party repositories are left out: those not signed by Debian's key, or whose suite is not one of Debian's.

    Args:
        texts: The (suffix, content) pair of each of the host's source files.
    """
    lines: list[str] = []
    for suffix, text in texts:
        for uri, host_suite, components in _deb822(text) if suffix == ".sources" else _one_line(text):
            suite_suffix = host_suite.removeprefix(codename)
            if suite_suffix and suite in ROLLING_SUITES:
                continue
            known_components = [component for component in components if component in COMPONENTS]
            if host_suite.startswith(codename) and suite_suffix in SUITE_SUFFIXES and "main" in known_components:
                line = f"deb {uri} {suite}{suite_suffix} {' '.join(known_components)}"
                lines += [line] if line not in lines else []
    return lines if any(f" {suite} main" in line for line in lines) else []


def apt_options(dump: str | None = None) -> dict[str, str]:
    """Return the host's apt settings that its mirror may need: a proxy, or options for expired dates.

    A proxy on a loopback address is left out, because nodes cannot reach it.
    """
    if dump is None:
        dump = run_unchecked(["apt-config", "dump"], timeout=20).stdout if program_path("apt-config") else ""
    options = dict(re.findall(rf"^{COPIED_OPTIONS}$", dump, re.MULTILINE))
    return {key: value for key, value in options.items() if not re.search(LOOPBACK, value)}


def _deb822(text: str) -> Iterator[tuple[str, str, list[str]]]:
    """Yield (uri, suite, components) of every enabled binary stanza in a .sources file."""
    plain = "\n".join(line for line in text.splitlines() if not line.startswith("#"))
    for stanza in re.split(r"\n\s*\n", plain):
        folded = re.sub(r"\n[ \t]+", " ", stanza)
        pairs = (line.partition(":") for line in folded.splitlines())
        fields = {key.strip().lower(): value.strip() for key, _, value in pairs}
        usable = "deb" in fields.get("types", "").split() and fields.get("enabled") != "no"
        if usable and "debian-archive" in fields.get("signed-by", "debian-archive"):
            for uri in fields.get("uris", "").split():
                for suite in fields.get("suites", "").split():
                    yield uri, suite, fields.get("components", "").split()


def _one_line(text: str) -> Iterator[tuple[str, str, list[str]]]:
    """Yield (uri, suite, components) of every `deb` line in a sources.list."""
    for line in text.splitlines():
        match = re.match(r"deb\s+(?:\[([^]]*)\]\s+)?(\S+)\s+(\S+)\s+([^#]+)", line.strip())
        if match and ("signed-by" not in (match[1] or "") or "debian-archive" in match[1]):
            yield match[2], match[3], match[4].split()


def _os_release() -> Mapping[str, str]:
    try:
        return platform.freedesktop_os_release()
    except OSError:
        return {}
