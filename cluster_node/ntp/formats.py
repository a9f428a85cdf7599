"""Read the time sources in the files of time services and DHCP clients, as directives of chrony.conf(5)."""

import re
from collections.abc import Iterator
from pathlib import Path

SOURCES = ("server", "pool", "peer", "refclock")
# These directives find further sources, or are needed to use them.
SUPPORTING = ("sourcedir", "ntsdumpdir", "ntstrustedcerts", "nosystemcert", "nocerttimecheck")
NTPD_OPTIONS = ("nts", "prefer", "noselect", "key")  # chrony has the same; `key` is kept so that it is refused
TIMESYNCD_FOLDERS = ("usr/lib", "usr/local/lib", "run", "etc")  # of equally named files, the last one counts
# Where systemd-networkd, NetworkManager and dhclient keep the time servers of each interface.
LEASES = {
    "run/systemd/netif/links/*": r"^NTP=(.*)",
    "run/NetworkManager/devices/*": r"^dhcp4\.ntp_servers=(.*)",
    "var/lib/dhcp/dhclient*.leases": r"(?s).*\blease \{[^}]*option ntp-servers ([^;]*);[^}]*\}\s*\Z",
}


def read_text(path: Path) -> str:
    """Return the text of a file, or "" if there is none."""
    return path.read_text(encoding="utf-8", errors="replace") if path.is_file() else ""


def directives(path: Path) -> list[list[str]]:
    """Return the words of each line that has any, without comments."""
    return [words for line in read_text(path).splitlines() if (words := line.partition("#")[0].split())]


def files(root: Path, pattern: str) -> list[Path]:
    """Return the files that match an absolute pattern."""
    return sorted(root.glob(pattern.lstrip("/")))


def directive_for(host: str) -> str:
    """Return the directive for an address, or for a name, which may stand for several servers."""
    return f"{'server' if re.fullmatch(r'[0-9.]+|.*:.*', host) else 'pool'} {host} iburst"


def chrony(root: Path, path: Path) -> Iterator[str]:
    """Yield the directives about sources in a configuration of chrony, and in the files that it includes."""
    for first, *arguments in directives(path):
        name = first.lower()
        if name in (*SOURCES, *SUPPORTING):
            yield " ".join([name, *arguments])
        for argument in arguments if name in ("include", "confdir") else ():
            for included in files(root, argument if name == "include" else f"{argument}/*.conf"):
                yield from chrony(root, included)


def ntpd(root: Path, path: Path) -> Iterator[str]:
    """Yield the sources in a configuration of NTPsec, ntpd or OpenNTPD. 127.127.x.x is no server, but a driver."""
    for name, host, *options in (words for words in directives(path) if len(words) > 1):
        if name in ("server", "peer", "pool", "servers") and not host.startswith("127.127."):
            kind = "pool" if name in ("pool", "servers") else "server"
            yield " ".join([kind, host, "iburst", *(word for word in options if word in NTPD_OPTIONS)])
        for included in files(root, str(path.relative_to(root).parent / host)) if name == "includefile" else ():
            yield from ntpd(root, included)


def timesyncd(root: Path, setting: str) -> list[str]:
    """Return the sources in `NTP=` or `FallbackNTP=`. An empty value resets the list (timesyncd.conf(5))."""
    drop_ins = {
        path.name: path
        for folder in TIMESYNCD_FOLDERS
        for path in files(root, f"{folder}/systemd/timesyncd.conf.d/*.conf")
    }
    hosts: list[str] = []
    for path in (root / "etc/systemd/timesyncd.conf", *(drop_ins[name] for name in sorted(drop_ins))):
        for value in re.findall(rf"(?m)^[ \t]*{setting}[ \t]*=(.*)", read_text(path)):
            hosts = [*hosts, *value.split()] if value.strip() else []
    return [directive_for(host) for host in hosts]


def dhcp(root: Path, dhcpcd_leases: str) -> list[str]:
    """Return the sources in the machine's current leases. `dhcpcd_leases` is the output of `dhcpcd -U`."""
    values = re.findall(r"(?m)^ntp_servers='?([^'\n]*)", dhcpcd_leases)
    for pattern, setting in LEASES.items():
        for path in files(root, pattern):
            values += re.findall(setting, read_text(path), re.MULTILINE)
    return [directive_for(host) for value in values for host in value.replace(",", " ").split()]
