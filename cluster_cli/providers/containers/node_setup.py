"""Prepare a node that has started: wait for systemd, give the administrator access, read the host keys.

For speed, a single script does all of this, and it prefers the shell's built-in commands. It is idempotent.
"""

import json
import shlex
import socket
import time
from dataclasses import dataclass
from ipaddress import IPv4Address

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.nodes.lock.errors import lock_taken_error
from cluster_cli.providers.containers.command import error_text
from cluster_cli.providers.containers.engine import Engine
from cluster_cli.providers.containers.guests.container import in_guest
from cluster_cli.services import SERVICES
from cluster_node.sent.lock import taken_reply

BOOT_SECONDS = 90
SSH_SECONDS = 20
GUEST_SECONDS = 900  # replaces both limits for a node with its own kernel, whose processor may be emulated

# Waits for the boot. $3: the time limit in seconds. $patience: the seconds that systemd has for an answer.
# While a server is waiting for its peers, the boot does not finish. If only such servers are
# still starting, the script stops waiting, because `up` needs access to the node in order to recover them.
WAIT_SCRIPT = r"""set -eu
read -r uptime _ </proc/uptime
end=$((${uptime%.*} + $3))
only_waits_for_peers() {
  systemctl list-jobs --no-legend | awk '$4 != "running" { next }
    $2 ~ /^(PEER_UNITS)\.service$/ { waits = 1; next } { other = 1 } END { exit !waits || other }'
}
while :; do
  state=$(timeout ${patience:-1} systemctl is-system-running --wait 2>/dev/null || true)
  case $state in running|degraded) break ;; esac
  if systemctl -q is-active ssh.service ssh.socket sshd.service && only_waits_for_peers; then break; fi
  read -r uptime _ </proc/uptime
  if [ "${uptime%.*}" -ge $end ]; then
    echo "systemd is still '${state:-starting}' after $3 s: $(systemctl list-jobs --no-legend | head -3)" >&2
    exit 9
  fi
  sleep 0.1
done
""".replace("PEER_UNITS", "|".join(unit for service in SERVICES for unit in service.waits_for_peers))

# A node's first process. The engine's /etc/hosts must be gone before systemd starts: a service with a sandbox
# keeps the mounts that it has started with, and would never see the names of the other nodes.
INIT_SCRIPT = "umount /etc/hosts || true; exec /sbin/init"

# Gives the node its own /etc/hosts and /etc/hostname. $1: the node's name, $2: its address.
# At every start, the engine mounts its own /etc/hosts and /etc/hostname over the node's files. The script unmounts
# both. Otherwise Ansible roles would be unable to write them: Ansible replaces a file by renaming a new file to
# its path, and that fails for a mounted file.
# A node of version 0.1 starts without INIT_SCRIPT. There, such a rename removes the mount from the sandboxes too.
HOST_FILES_SCRIPT = r"""mounted=$(grep -oE ' /etc/(hosts|hostname) ' /proc/mounts) && umount $mounted
case $mounted in */hosts*) cp -p /etc/hosts /etc/hosts.new && mv /etc/hosts.new /etc/hosts || true ;; esac
[ -s /etc/hostname ] || echo "$1" > /etc/hostname
[ -s /etc/hosts ] || printf '127.0.0.1 localhost\n::1 localhost ip6-localhost\n%s %s\n' "$2" "$1" > /etc/hosts
"""
BOOT_SCRIPT = WAIT_SCRIPT + HOST_FILES_SCRIPT

# Gives a user SSH access and sudo. $4: the user, $5: the public key.
# If authorized_keys already contains the key, the file is not changed, because a role may manage it.
# If the key is missing, the script replaces authorized_keys. That would lock out any other account that is
# running `cluster` on this node. So if such a run holds the node's lock, the script exits with 75 instead.
ACCESS_SCRIPT = r"""if ! account=$(getent passwd "$4"); then
  admins=$(getent group sudo wheel | sed 's/:.*//; q')
  useradd --create-home --shell /bin/bash --groups "$admins" --password '*' "$4"
  account=$(getent passwd "$4")
fi
rule="$4 ALL=(ALL) NOPASSWD: ALL"
if [ "$(cat /etc/sudoers.d/90-cluster-admin 2>/dev/null)" != "$rule" ]; then
  (umask 337; rm -f /run/cluster-sudoers; echo "$rule" > /run/cluster-sudoers)
  visudo -cqf /run/cluster-sudoers
  cp --preserve=mode /run/cluster-sudoers /etc/sudoers.d/90-cluster-admin.new
  mv /etc/sudoers.d/90-cluster-admin.new /etc/sudoers.d/90-cluster-admin
fi
IFS=: read -r _ _ _ _ _ home _ <<END
$account
END
read -r kind key _ <<END
$5
END
if ! grep -qF "$kind $key" "$home/.ssh/authorized_keys" 2>/dev/null; then
  until=$(sed -n 's/.*"until": \([0-9]*\).*/\1/p' /run/cluster-run.json 2>/dev/null || true)
  if [ "${until:-0}" -gt "$(cut -d. -f1 /proc/uptime)" ]; then
    cut -d' ' -f1 /proc/uptime; cat /run/cluster-run.json; exit 75
  fi
  install -d -m 700 -o "$4" -g "$(id -g "$4")" "$home/.ssh"
  (umask 077; echo "$5" > "$home/.ssh/authorized_keys.new")
  chown "$4:" "$home/.ssh/authorized_keys.new"
  mv "$home/.ssh/authorized_keys.new" "$home/.ssh/authorized_keys"
fi
"""

# Prints the state of each network link. It always runs in the container, because a guest may not see the state.
LINKS_SCRIPT = r"""for link in /sys/class/net/eth*; do
  read -r carrier <"$link/carrier" || carrier=0
  echo "carrier $carrier"
done
"""
# Prints the failed units and the public host keys.
REPORT_SCRIPT = r"""if [ "$state" != running ]; then
  systemctl list-units --failed --plain --no-legend | sed 's/ .*//; s/^/failed /'
fi
for file in /etc/ssh/ssh_host_*_key.pub; do
  [ -s "$file" ] || continue
  read -r kind key _ <"$file" || true # fails if the line does not end with a newline
  echo "key $kind $key"
done
"""


@dataclass(frozen=True)
class NodeReport:
    """A node's host keys ("ssh-ed25519 AAAA..."), its failed units, and whether all its network links are up."""

    host_keys: tuple[str, ...]
    failed_units: tuple[str, ...]
    links_up: bool


def prepare_node(
    engine: Engine,
    container: str,
    node: str,
    address: IPv4Address,
    access: tuple[str, str],
    pid: int = 0,
    is_guest: bool = False,
) -> NodeReport:
    """Wait until the node has booted, give a user access, and return the node's report.

    Raises ClusterError if systemd does not start within 90 s, if the node has no host key, or if a run from
    another account is active on the node (exit 75).

    Args:
        access: The name of the user, and the public key to authorize.
        pid: The PID of the container's init process, if known.
        is_guest: Whether the node has its own kernel.
    """
    report = parse_report(
        _run_script(
            engine,
            container,
            BOOT_SCRIPT + ACCESS_SCRIPT + REPORT_SCRIPT,
            node,
            str(address),
            *access,
            pid=pid,
            is_guest=is_guest,
        )
    )
    if not report.host_keys:
        raise ClusterError(
            "the node has no SSH host key",
            where=node,
            why="/etc/ssh/ssh_host_*_key.pub is missing",
            hint=f"{engine.name} exec {container} journalctl -u node-host-key -u 'ssh*'",
        )
    return report


def wait_for_boot(
    engine: Engine, container: str, node: str, address: IPv4Address, is_guest: bool = False
) -> NodeReport:
    """Wait until a node has booted, and return its report. No user is given access."""
    return parse_report(
        _run_script(engine, container, BOOT_SCRIPT + REPORT_SCRIPT, node, str(address), is_guest=is_guest)
    )


def parse_report(output: str) -> NodeReport:
    """Parse the output of the script into the node's report."""
    rows = [line.split(" ", 1) for line in output.splitlines() if " " in line]
    carriers = [value for kind, value in rows if kind == "carrier"]
    return NodeReport(
        host_keys=tuple(value for kind, value in rows if kind == "key"),
        failed_units=tuple(value for kind, value in rows if kind == "failed"),
        links_up=bool(carriers) and set(carriers) == {"1"},
    )


def _run_script(
    engine: Engine,
    container: str,
    script: str,
    node: str,
    address: str,
    *access: str,
    pid: int = 0,
    is_guest: bool = False,
) -> str:
    seconds = GUEST_SECONDS if is_guest else BOOT_SECONDS
    shell = ["sh", "-s", "--", node, address, str(seconds), *access]
    if is_guest:
        argv = ["sh", "-ec", f'"$@"\n{LINKS_SCRIPT}', "guest", *in_guest(shell, seconds)]
        script = f"patience=20\n{script}sync\n"  # a power cut must not take the host key or the access away
        result = engine.enter(container, argv, stdin=script, timeout=2 * seconds + 30, pid=pid)
        advice = f"see its console: {engine.name} logs {shlex.quote(container)}"
    else:
        result = engine.enter(container, shell, stdin=script + LINKS_SCRIPT, timeout=seconds + 30, pid=pid)
        advice = f"see its journal: {engine.name} exec -it {shlex.quote(container)} journalctl -b"
    if result.returncode == Exit.LOCKED:
        uptime, _, text = result.stdout.partition("\n")
        raise lock_taken_error({node: taken_reply(json.loads(text), float(uptime))})
    if result.returncode:
        raise ClusterError("the node did not start properly", where=node, why=error_text(result), hint=advice)
    return result.stdout


def wait_for_sshd(engine: Engine, container: str, node: str, address: IPv4Address, is_guest: bool = False) -> None:
    """Wait until sshd responds at the node's address. Raises ClusterError after 20 s, or later for a guest."""
    deadline, reason = time.monotonic() + (GUEST_SECONDS if is_guest else SSH_SECONDS), ""
    while time.monotonic() < deadline:
        try:
            with socket.create_connection((str(address), 22), timeout=2) as connection:
                connection.settimeout(5)
                if connection.recv(4) == b"SSH-":
                    return
                reason = "another program is listening on port 22"
        except OSError as error:
            reason = str(error)
        time.sleep(0.1)
    status = ["systemctl", "status", "ssh*"]
    raise ClusterError(
        f"sshd does not answer at {address}",
        where=node,
        why=reason,
        hint=shlex.join([engine.name, "exec", container, *(in_guest(status, 60) if is_guest else status)]),
    )
