"""Print the servers of this node as JSON. The arguments are the packages that the cluster installs here.

The output has these keys:

managed    The systemd services that `cluster` started, or for which it wrote a unit file or a drop-in.
servers    Each program that listens on a port or a Unix socket, and each service that runs or starts at boot:
    unit       Its systemd service, or "".
    program    The name of its process, or the main class of a Java program. It is "" if nothing listens.
    package    The package of its unit, if that is one of the arguments or `cluster` installed it. Otherwise "".
    running    Whether it runs now.
    untouched  Whether `cluster` installed the package, and nobody else has changed the package's configuration.
    sockets    Its ports, as [protocol, address, port]. The address is "" for all addresses.
    paths      Its Unix sockets.
"""

import json
import re
import subprocess
import sys
from collections.abc import Collection, Iterator
from pathlib import Path
from typing import Any

from cluster_node import packages

ROOT = Path("/")
UNIT_FOLDER = "etc/systemd/system"


def read_text(path: str) -> str:
    """Return the text of a file, or "" if the file cannot be read."""
    try:
        return (ROOT / path).read_bytes().decode(errors="replace")
    except OSError:
        return ""


def output_lines(*args: str) -> list[str]:
    """Return the output of a program. Raises an error if it fails, because no output would mean no servers."""
    process = subprocess.run(args, capture_output=True, text=True, errors="replace", timeout=30, check=True)
    return process.stdout.splitlines()


def managed_units(ledger: dict[str, Any]) -> set[str]:
    """Return the services that `cluster` started or configured."""
    written = "\n".join([*ledger.get("created", []), *ledger.get("replaced", [])])
    started = [*ledger.get("services", []), *ledger.get("taken_over", [])]
    configured = re.findall(rf"^/{UNIT_FOLDER}/([^/\n]+)\.service(?:\.d/.*)?$", written, re.M)
    return {*configured, *(name.removesuffix(".service") for name in started)}


def unit_packages(names: Collection[str]) -> dict[str, str]:
    """Return the package of each service that these packages have. The name of a template ends with "@"."""
    units = (
        (re.search(r"/systemd/system/([^/]+)\.service$", path), name)
        for path, name in packages.files(names).items()
    )
    return {match[1]: name for match, name in units if match}


def is_untouched(package: str, ledger: dict[str, Any]) -> bool:
    """Return whether `cluster` installed a package, and nobody else has changed its configuration files."""
    if package not in ledger.get("packages", []):
        return False
    return {*packages.changed_config_files(package)} <= {*ledger.get("replaced", [])}


def services() -> dict[str, bool]:
    """Return the services that run or start at boot. The value is true if the service runs."""
    folder = ROOT / UNIT_FOLDER
    links = (link for link in folder.glob("*.wants/*.service") if link.exists())
    enabled = {link.stem: False for link in links if (folder / link.name).resolve() != Path("/dev/null")}
    options = ("--type=service", "--state=active,activating,reloading", "--plain", "--no-legend")
    rows = output_lines("systemctl", "list-units", *options)
    return enabled | {row.split()[0].removesuffix(".service"): True for row in rows if row.strip()}


def owner(line: str) -> tuple[str, str]:
    """Return the unit and the program of a socket that `ss` lists. A server in the kernel has neither."""
    processes = re.findall(r'\("([^"]+)",pid=(\d+)', line)
    if not processes:
        return "", ""
    program, pid = max(processes, key=lambda process: process[1] != "1")  # systemd shares the sockets it passes on
    units = re.findall(r"([^/\n]+)\.service", read_text(f"proc/{pid}/cgroup"))
    if program == "java":
        words = read_text(f"proc/{pid}/cmdline").split("\0")
        program = next((word for word in words if re.fullmatch(r"([a-z]\w*\.)+[A-Z]\w+", word)), program)
    return units[-1] if units else "", program


def listening() -> Iterator[tuple[tuple[str, str], str, Any]]:
    """Yield each listening socket: its owner, its key in the output ("sockets" or "paths"), and its value."""
    for line in output_lines("ss", "-Hlntuxp"):
        kind, _, _, _, local, *_ = line.split()
        if kind in ("tcp", "udp"):
            address, _, port = local.rpartition(":")
            address = address.partition("%")[0].strip("[]").removeprefix("::ffff:")
            yield owner(line), "sockets", [kind, "" if address in ("*", "0.0.0.0", "::") else address, int(port)]
        elif kind != "u_dgr":
            yield owner(line), "paths", local


def report(names: Collection[str]) -> dict[str, Any]:
    """Return the JSON document that this program prints."""
    ledger = json.loads(read_text("var/lib/cluster/ledger.json") or "{}")
    owners, running = unit_packages({*names, *ledger.get("packages", [])}), services()
    servers: dict[tuple[str, str], dict[str, Any]] = {}
    for server, key, value in listening():
        servers.setdefault(server, {"sockets": [], "paths": []})[key].append(value)
    for unit in running.keys() - {unit for unit, _ in servers}:
        servers[unit, ""] = {"sockets": [], "paths": [], "running": running[unit]}
    for (unit, program), entry in servers.items():
        package = owners.get(re.sub("@.*", "@", unit), "")
        entry.setdefault("running", True)
        entry.update(unit=unit, program=program, package=package)
        entry["untouched"] = "@" not in unit and is_untouched(package, ledger)
    return {"managed": sorted(managed_units(ledger)), "servers": [servers[key] for key in sorted(servers)]}


if __name__ == "__main__":
    print(json.dumps(report(sys.argv[1:])))
