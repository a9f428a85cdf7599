"""Find this machine's package mirrors, so that the nodes can use the same mirrors."""

import platform
import re
from collections.abc import Iterator, Mapping
from pathlib import Path

from cluster_cli.providers.containers.command import run_unchecked
from cluster_cli.providers.containers.host import program_path

APT_DIR = Path("/etc/apt")
SUITE_SUFFIXES = ("", "-updates", "-security", "/updates")
ROLLING_SUITES = ("sid", "unstable")  # these have no separate suites for updates and security fixes
COMPONENTS = ("main", "contrib", "non-free", "non-free-firmware")
LOOPBACK = r"//(127\.|localhost|\[::1\])"
COPIED_OPTIONS = r'(Acquire::(?:https?::Proxy|Check-Valid-Until|Check-Date)) "([^"]+)";'
# Each pair has a text in the output of a failed image build, and the hint to show for it.
MIRROR_FAILURES = (
    ("Could not resolve", "the package mirror's name cannot be resolved: check /etc/resolv.conf"),
    ("Temporary failure resolving", "the package mirror's name cannot be resolved: check /etc/resolv.conf"),
    ("Unable to connect", "the package mirror does not answer: check the network and /etc/apt/sources.list*"),
    ("Failed to fetch", "the package mirror does not answer: check the network and /etc/apt/sources.list*"),
    ("NO_PUBKEY", "apt-get install debian-archive-keyring"),
    ("Release file", "the mirror's index is expired or missing: check the clock and /etc/apt/sources.list*"),
)


def host_sources(suite: str, apt: Path = APT_DIR) -> list[str]:
    """Return apt sources that point to this host's mirrors, for a suite and its updates and security fixes.

    The list is empty if the host does not run Debian, or if its sources cannot be parsed. mmdebstrap then uses its
    default mirror.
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
    texts = [(path.suffix, path.read_text(errors="replace")) for path in paths if path.is_file()]
    return translate_sources(texts, codename, suite)


def translate_sources(texts: list[tuple[str, str]], codename: str, suite: str) -> list[str]:
    """Return the Debian apt sources from `texts`, with the host's release (`codename`) replaced by `suite`.

    Third-party repositories are left out. A repository counts as third-party if it is not signed by Debian's key,
    or if its suite is not a Debian suite.

    Args:
        texts: One (file name suffix, content) pair for each of the host's source files.
    """
    lines: list[str] = []
    for suffix, text in texts:
        for uri, host_suite, components in _parse_deb822(text) if suffix == ".sources" else _parse_one_line(text):
            suite_suffix = host_suite.removeprefix(codename)
            if suite_suffix and suite in ROLLING_SUITES:
                continue
            known_components = [component for component in components if component in COMPONENTS]
            if host_suite.startswith(codename) and suite_suffix in SUITE_SUFFIXES and "main" in known_components:
                line = f"deb {uri} {suite}{suite_suffix} {' '.join(known_components)}"
                lines += [line] if line not in lines else []
    return lines if any(f" {suite} main" in line for line in lines) else []


def apt_options(dump: str | None = None) -> dict[str, str]:
    """Return the host's apt settings that might be needed to use its mirror: a proxy, or relaxed date checks.

    A proxy on a loopback address is left out, because nodes cannot reach it.
    """
    if dump is None:
        dump = run_unchecked(["apt-config", "dump"], timeout=20).stdout if program_path("apt-config") else ""
    options = dict(re.findall(rf"^{COPIED_OPTIONS}$", dump, re.MULTILINE))
    return {key: value for key, value in options.items() if not re.search(LOOPBACK, value)}


def _parse_deb822(text: str) -> Iterator[tuple[str, str, list[str]]]:
    """Yield (uri, suite, components) of every enabled binary stanza in a .sources file."""
    uncommented = "\n".join(line for line in text.splitlines() if not line.startswith("#"))
    for stanza in re.split(r"\n\s*\n", uncommented):
        folded = re.sub(r"\n[ \t]+", " ", stanza)
        pairs = (line.partition(":") for line in folded.splitlines())
        fields = {key.strip().lower(): value.strip() for key, _, value in pairs}
        usable = "deb" in fields.get("types", "").split() and fields.get("enabled") != "no"
        if usable and "debian-archive" in fields.get("signed-by", "debian-archive"):
            for uri in fields.get("uris", "").split():
                for suite in fields.get("suites", "").split():
                    yield uri, suite, fields.get("components", "").split()


def _parse_one_line(text: str) -> Iterator[tuple[str, str, list[str]]]:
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
