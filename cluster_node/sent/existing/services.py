"""Print the services of this node that `cluster` did not install, as JSON.

The output has these keys:

sockets    The ports that are open to other machines, each with its program and systemd unit.
configs    The configuration files that a user wrote or changed, by service.
sites      The enabled sites of web servers, by service.
units      The known services that are running or that start at boot. Each maps to whether it is running now.
neighbours The ufw and firewalld that are in use (see cluster_node/firewalls/report.py).
firewalls  The other nftables tables that drop incoming connections.
ipvs       The kernel's virtual services, as in "tcp 10.0.0.1:80", unless the cluster's director runs.
filtered   Whether the cluster's firewall is active.
accepted   The services that a user agreed to replace in an earlier run.
"""

import json
import os
import re
import shutil
from functools import partial
from pathlib import Path
from typing import Any

from cluster_node import packages
from cluster_node.base import commands

STATE_DIR = "/var/lib/cluster"
CONFIGS = {
    "haproxy": "/etc/haproxy/haproxy.cfg",
    "nginx": "/etc/nginx/nginx.conf",
    "apache2": "/etc/apache2/apache2.conf",
    "httpd": "/etc/httpd/conf/httpd.conf",
    "keepalived": "/etc/keepalived/keepalived.conf",
    "chrony": "/etc/chrony/chrony.conf",
    "chronyd": "/etc/chrony.conf",
    "ntpsec": "/etc/ntpsec/ntp.conf",
    "systemd-timesyncd": "/etc/systemd/timesyncd.conf",
    "prometheus": "/etc/prometheus/prometheus.yml",
    "prometheus-alertmanager": "/etc/prometheus/alertmanager.yml",
    "grafana-server": "/etc/grafana/grafana.ini",
}
SITES = {
    "nginx": ("sites-enabled/*", "conf.d/*.conf", "default.d/*.conf"),
    "apache2": ("sites-enabled/*.conf", "conf-enabled/*.conf"),
    "httpd": ("../conf.d/*.conf",),
    "haproxy": ("conf.d/*.cfg",) if os.path.exists("/etc/sysconfig/haproxy") else (),  # only that unit loads them
}
# The program of each firewall that the cluster can configure, and its tables.
FIREWALLS = {"ufw": ("ufw", ("ip filter", "ip6 filter")), "firewalld": ("firewall-cmd", ("inet firewalld",))}
PAGES_DIR = Path("/var/www/html")
PACKAGED_PAGES = ("/usr/share/apache2/default-site/index.html", "/usr/share/nginx/html/index.html")
command_output = partial(commands.command_output, seconds=20)


def read_text(path: "str | Path") -> str:
    """Return the text of a file, or "" if the file cannot be read."""
    try:
        return Path(path).read_text(encoding="utf-8", errors="replace")
    except OSError:
        return ""


def managed_paths() -> set[str]:
    """Return the paths that `cluster` wrote on this node."""
    ledger = json.loads(read_text(f"{STATE_DIR}/ledger.json") or "{}")
    return {*ledger.get("created", []), *ledger.get("replaced", [])}


def listening_sockets() -> list[dict[str, object]]:
    """Return the ports that are open to other machines. Servers in the kernel, such as NFS, have no process."""
    first, last = map(int, read_text("/proc/sys/net/ipv4/ip_local_port_range").split())
    by_key: dict[str, dict[str, object]] = {}
    for line in command_output("ss", "-Hlntup").splitlines():
        columns = line.split()
        address, _, port = columns[4].rpartition(":")
        address = address.partition("%")[0].strip("[]")
        is_client = columns[0] == "udp" and first <= int(port) <= last
        if is_client or address.startswith(("127.", "::1")):
            continue
        process = re.search(r'\("([^"]+)",pid=(\d+)', line)
        name, pid = process.groups() if process else ("", "0")
        listens_on = "" if address in ("*", "0.0.0.0", "::") else address
        entry = {
            "protocol": columns[0],
            "port": int(port),
            "address": listens_on,
            "process": name,
            "unit": unit_of_process(pid),
        }
        by_key[f"{columns[0]} {port} {listens_on} {name}"] = entry
    return list(by_key.values())


def unit_of_process(pid: str) -> str:
    """Return the systemd service of a process, or "" if it has none."""
    services = re.findall(r"([^/\n]+)\.service", read_text(f"/proc/{pid}/cgroup"))
    return services[-1] if services else ""


def custom_sites(service: str) -> list[str]:
    """Return the enabled web sites that a user wrote. A package's default site counts if its pages are custom."""
    folder = Path(CONFIGS[service]).parent
    paths = sorted(
        os.path.normpath(path) for pattern in SITES[service] for path in folder.glob(pattern) if path.is_file()
    )
    custom = [path for path in paths if not packages.is_original(path)]
    default = [path for path in paths if path not in custom and "default" in path]
    return custom + (default if has_custom_pages() else [])


def has_custom_pages() -> bool:
    """Return whether the directory of the default sites has custom pages."""
    packaged = {read_text(path) for path in PACKAGED_PAGES}
    paths = PAGES_DIR.iterdir() if PAGES_DIR.is_dir() else ()
    return any(not path.is_file() or read_text(path) not in packaged for path in paths)


def units_in_use(names: list[str]) -> dict[str, bool]:
    """Return the units that are running or start at boot. The value is true if the unit is running."""
    services = {}
    properties = command_output(
        "systemctl", "show", "-p", "Id,ActiveState,UnitFileState", *(f"{name}.service" for name in names)
    )
    for name, block in zip(names, properties.split("\n\n")):  # noqa: B905  # Python 3.9
        active = "ActiveState=active" in block
        if active or "UnitFileState=enabled" in block:
            services[name] = active
    return services


def other_firewall_tables() -> list[str]:
    """Return the nftables tables, except the cluster's, that drop or reject incoming connections by default."""
    active = []
    for table in command_output("nft", "list", "ruleset").split("\ntable "):
        name = table.removeprefix("table ").partition("{")[0].strip()
        drop_rule = re.search(
            r"hook input [^\n]*policy drop|^\s*(counter \S+ \S+ \S+ \S+ )?(drop|reject)", table, re.M
        )
        if "hook input" in table and drop_rule and name != "inet cluster":
            active.append(name)
    return active


def virtual_services(table: str) -> list[str]:
    """Return the services in the text of /proc/net/ip_vs, whose numbers are hexadecimal."""
    services = []
    for kind, address, port in re.findall(r"^(TCP|UDP|SCTP|FWM) +(\[\S+\]|\w{8}):?(\w{4})? ", table, re.MULTILINE):
        host = address if address.startswith("[") else ".".join(map(str, bytes.fromhex(address)))
        services.append(f"{kind.lower()} {host}:{int(port, 16)}" if port else f"fwmark {int(address, 16)}")
    return services


def neighbours(filtered: bool) -> list[dict[str, Any]]:
    """Return the ufw and firewalld that are in use. A node without them does not load the code for them."""
    names = [name for name in FIREWALLS if shutil.which(FIREWALLS[name][0], path="/usr/sbin:/usr/bin")]
    if not names:
        return []
    from cluster_node.firewalls.report import describe_all  # noqa: PLC0415

    return list(describe_all(names, filtered))


def report() -> dict[str, object]:
    """Return the JSON document that this program prints."""
    managed = managed_paths()
    configs = {
        name: path for name, path in CONFIGS.items() if path not in managed and not packages.is_original(path)
    }
    enabled = {name: custom_sites(name) for name in SITES if CONFIGS[name] not in managed}
    tables = json.loads(read_text(f"{STATE_DIR}/ledger.json") or "{}").get("tables", [])
    known = neighbours("inet cluster" in tables)
    known_tables = {table for row in known if row["active"] for table in FIREWALLS[row["name"]][1]}
    return {
        "sockets": listening_sockets(),
        "configs": configs,
        "sites": {name: paths for name, paths in enabled.items() if paths},
        "units": units_in_use([*CONFIGS, "ntp", "openntpd"]),
        "neighbours": known,
        "firewalls": [table for table in other_firewall_tables() if table not in known_tables],
        "ipvs": [] if os.path.exists("/run/cluster-lvs") else virtual_services(read_text("/proc/net/ip_vs")),
        "filtered": "inet cluster" in tables,
        "accepted": json.loads(read_text(f"{STATE_DIR}/accepted.json") or "{}").get("keys", []),
    }


if __name__ == "__main__":
    print(json.dumps(report()))
