"""Print this machine's own time sources as a JSON list of chrony's directives. Usage: sources CONFIG MODE.

CONFIG is the path of chrony.conf. The MODE `container` leaves out public pools, because a container cannot set the
clock. The sources are read from the files that the former time service left, so they are found at any later run.
"""

import json
import re
import sys
from collections.abc import Collection, Iterator
from pathlib import Path

from cluster_node import packages
from cluster_node.base.commands import command_output
from cluster_node.ntp import formats

STATE = "var/lib/cluster"
NTPD_CONFIGS = {  # by package
    "ntpsec": ("/etc/ntpsec/ntp.conf", "/etc/ntpsec/ntp.d/*.conf"),
    "ntp": ("/etc/ntp.conf",),
    "openntpd": ("/etc/openntpd/ntpd.conf",),
}
PACKAGED_CONFIG = "usr/share/chrony/chrony.conf"
PUBLIC_POOL = re.compile(r"\b(pool\.ntp\.org|ubuntu\.com)\b")


def with_folder(root: Path, line: str) -> list[str]:
    """Return the sources that a directive stands for. Those of `sourcedir` are in the files of its folders."""
    name, *arguments = line.split()
    if name != "sourcedir":
        return [line] if name in formats.SOURCES else []
    paths = [path for folder in arguments for path in formats.files(root, f"{folder}/*.sources")]
    return [source for path in paths for source in formats.chrony(root, path)]


def candidates(root: Path, config: str, installed: Collection[str], leases: str) -> Iterator[list[str]]:
    """Yield lists of directives: those of the former time service first, and the distribution's default last."""
    ledger = json.loads(formats.read_text(root / STATE / "ledger.json") or "{}")
    former = {*installed, *ledger.get("removed", ())} - {*ledger.get("packages", ())}
    saved = root / STATE / "originals" / config.strip("/").replace("/", "%")
    original = list(formats.chrony(root, saved if config in ledger.get("replaced", ()) else root / config[1:]))
    if config in ledger.get("created", ()):
        original = []
    dhcp = formats.dhcp(root, leases)
    for package in sorted(former & NTPD_CONFIGS.keys()):
        paths = [path for pattern in NTPD_CONFIGS[package] for path in formats.files(root, pattern)]
        yield [*(line for path in paths for line in formats.ntpd(root, path)), *dhcp]
    if "chrony" in former:
        yield original
    has_timesyncd = "systemd-timesyncd" in former
    yield [*(formats.timesyncd(root, "NTP") if has_timesyncd else ()), *dhcp]
    yield formats.timesyncd(root, "FallbackNTP") if has_timesyncd else []
    yield original
    yield list(formats.chrony(root, root / PACKAGED_CONFIG))
    system = re.search(r'(?m)^ID="?(\w+)', formats.read_text(root / "etc/os-release"))
    yield [f"pool 2.{system[1]}.pool.ntp.org iburst"] if system else []


def own_sources(root: Path, config: str, installed: Collection[str], leases: str, *, public: bool) -> list[str]:
    """Return the directives of the first candidate that has a source. Exit if a source needs a symmetric key."""
    found = candidates(root, config, installed, leases)
    lines = next((lines for lines in found if any(with_folder(root, line) for line in lines)), [])
    for source in (source for line in lines for source in with_folder(root, line)):
        if "key" in source.split()[2:]:
            sys.exit(
                f"The time source {source.split()[1]} is authenticated with a key, which cannot be carried over. "
                "Name the sources in `time.upstream`, or remove the section `time` to keep this time service."
            )
    return [
        line
        for line in dict.fromkeys(lines)
        if public or not any(map(PUBLIC_POOL.search, with_folder(root, line)))
    ]


def main() -> None:
    """Print the sources."""
    config, mode = sys.argv[1:]
    leases = command_output("dhcpcd", "-U", seconds=5)
    print(json.dumps(own_sources(Path("/"), config, packages.installed(), leases, public=mode != "container")))
