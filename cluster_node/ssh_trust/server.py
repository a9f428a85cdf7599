"""Report what the SSH server of a node does today that must keep working.

Usage: python3 - PORT...

PORT is an SSH port of a node of the cluster. The program prints a JSON object with the keys:
    host_keys: The values for `HostKey` with which the server goes on to present all of its keys.
    max_auth_tries: The server's own limit for the number of keys that a client can try.
    any_method: Whether the machine's own configuration has `AuthenticationMethods any`.
    jump_accounts: The accounts that use this node as a jump host.
    problems: The reasons why the next reload would lock out the caller, even without the cluster's settings.
"""

import glob
import grp
import json
import os
import pwd
import re
import shlex
import subprocess
import sys
from collections.abc import Collection, Iterator, Mapping, Sequence
from fnmatch import fnmatchcase

FOLDER = "/etc/ssh"
SSHD = "/usr/sbin/sshd"
CONFIG, CLUSTER_CONFIG = f"{FOLDER}/sshd_config", f"{FOLDER}/sshd_config.d/00-cluster.conf"
CLUSTER_KEY = f"{FOLDER}/ssh_host_ed25519_key"
OTHER_DEFAULT_KEYS = (f"{FOLDER}/ssh_host_ecdsa_key", f"{FOLDER}/ssh_host_rsa_key")
DEFAULT_TRIES, MIN_TRIES = 6, 3  # the verification offers three certificates
JUMP_BLOCK = re.compile(
    r'(?m)^Match User "(.*)"\n\s+AllowTcpForwarding local$'
)  # as the role's template writes it
ANY_METHOD = ["authenticationmethods", "any"]  # sshd 9.2 rejects this line after one that lists methods
MAX_INCLUDE_DEPTH = 16
Settings = Mapping[str, list[str]]  # the words of each setting, by its name in lower case


def main() -> None:
    """Print the report."""
    lines = list(own_lines(CONFIG))
    report = {
        "host_keys": host_keys(lines),
        "max_auth_tries": max_auth_tries(lines),
        "any_method": ANY_METHOD in lines,
        "jump_accounts": jump_accounts(sys.argv[1:]),
        "problems": list(caller_problems(os.environ.get("SUDO_USER") or "root")),
    }
    print(json.dumps(report))


def read_text(path: str) -> str:
    """Return the text of a file, or "" if it cannot be read."""
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read()
    except OSError:
        return ""


def output(*args: str) -> str:
    """Return the output of a program, or "" if it is not installed."""
    try:
        return subprocess.run(args, capture_output=True, text=True, errors="replace", check=False).stdout
    except FileNotFoundError:
        return ""


def own_lines(path: str, depth: int = 0) -> Iterator[list[str]]:
    """Yield the words of each line of the machine's own configuration. The first word is in lower case."""
    for line in read_text(path).splitlines() if path != CLUSTER_CONFIG else ():
        try:
            words = shlex.split(re.sub(r"^(\s*\w+)\s*=", r"\1 ", line), comments=True)
        except ValueError:
            continue
        if len(words) > 1 and words[0].lower() != "include":
            yield [words[0].lower(), *words[1:]]
        elif depth < MAX_INCLUDE_DEPTH:
            for pattern in words[1:]:
                for included in sorted(glob.glob(os.path.join(FOLDER, pattern))):
                    yield from own_lines(included, depth + 1)


def effective_settings(*options: str) -> Settings:
    """Return the settings that `sshd -T` prints with these options. Return {} if the configuration is invalid."""
    os.makedirs("/run/sshd", mode=0o755, exist_ok=True)
    settings: dict[str, list[str]] = {}
    for name, *words in filter(None, map(str.split, output(SSHD, "-T", "-f", CONFIG, *options).splitlines())):
        settings.setdefault(name, []).extend(words)
    return settings


def host_keys(lines: Sequence[list[str]]) -> list[str]:
    """Return the `HostKey` lines to put before the machine's own, so that the server also has the cluster's key.

    Any such line turns the default keys off, and of two keys of one type, the server presents the first.
    """
    own = [words[1] for words in lines if words[0] == "hostkey"]
    if not own:
        return [CLUSTER_KEY, *filter(os.path.exists, OTHER_DEFAULT_KEYS)]
    if CLUSTER_KEY in own:
        return []
    same_type = [path for path in own if output("ssh-keygen", "-lf", path).rstrip().endswith("(ED25519)")]
    return [*same_type, CLUSTER_KEY]


def max_auth_tries(lines: Sequence[list[str]]) -> int:
    """Return the machine's own `MaxAuthTries`. A lower limit would refuse a key late in a user's agent."""
    for name, value, *_ in lines:
        if name == "match":
            break
        if name == "maxauthtries" and value.isdigit():
            return max(int(value), MIN_TRIES)
    return DEFAULT_TRIES


def jump_accounts(ports: Collection[str]) -> list[str]:
    """Return the accounts for which sshd forwards a connection to an SSH port now, or did at an earlier run.

    This finds a jump host under any name, also one in the ssh configuration of the control machine.
    """
    accounts = set(JUMP_BLOCK.findall(read_text(CLUSTER_CONFIG)))
    for line in output("ss", "-Htnpe", "state", "established").splitlines():
        if '(("sshd' in line and line.split()[3].rpartition(":")[2] in {"22", *ports}:
            owner = re.search(r" uid:(\d+)", line)  # ss omits the owner if it is root
            accounts.add(pwd.getpwuid(int(owner[1]) if owner else 0).pw_name)
    return sorted(accounts)


def group_names(account: pwd.struct_passwd) -> list[str]:
    """Return the names of an account's groups."""
    names = []
    for number in os.getgrouplist(account.pw_name, account.pw_gid):
        try:
            names.append(grp.getgrgid(number).gr_name)
        except KeyError:
            continue
    return names


def excluding_list(settings: Settings, account: pwd.struct_passwd) -> str:
    """Return the Allow or Deny list that excludes an account from every address, or "" if there is none."""

    def has(setting: str, names: Sequence[str]) -> bool:
        patterns = [
            word.partition("@")[0] if setting == "AllowUsers" else word for word in settings[setting.lower()]
        ]
        return any(fnmatchcase(name, pattern) for name in names for pattern in patterns)

    for setting in ("DenyUsers", "AllowUsers", "DenyGroups", "AllowGroups"):
        if setting.lower() in settings:
            names = group_names(account) if setting.endswith("Groups") else [account.pw_name]
            if has(setting, names) == setting.startswith("Deny"):
                return setting
    return ""


def caller_connection() -> list[str]:
    """Return the words of SSH_CONNECTION, which sudo has removed from the environment. Return [] without SSH."""
    process = str(os.getpid())
    while parent := re.search(r"(?m)^PPid:\s*(\d+)", read_text(f"/proc/{process}/status")):
        if found := re.search(r"(?:^|\0)SSH_CONNECTION=([^\0]*)", read_text(f"/proc/{process}/environ")):
            return found[1].split()
        process = parent[1]
    return []


def caller_problems(name: str) -> Iterator[str]:
    """Yield a message if the configuration on disk refuses the caller, although the running server accepts it.

    A rollback could not cure that, because the settings of the running server are in no file anymore.
    """
    if not (connection := caller_connection()):
        return
    source, _, address, port = connection
    settings = effective_settings("-C", f"user={name},host={source},addr={source},laddr={address},lport={port}")
    setting = excluding_list(settings, pwd.getpwnam(name))
    if settings.get("pubkeyauthentication") == ["no"]:
        setting = "PubkeyAuthentication"
    listens = any(value.endswith(f":{port}") for value in settings.get("listenaddress", [f":{port}"]))
    if not listens and is_port_of_service(port):
        setting = "Port"
    if setting:
        yield (
            f"{name} would be locked out when the SSH server is reloaded, because of the setting {setting} in "
            f"{CONFIG} or in a file that it includes. Correct that setting first."
        )


def is_port_of_service(port: str) -> bool:
    """Return whether the unit ssh.service itself listens on a port, and not a socket unit or a second server."""
    process = output("systemctl", "show", "--value", "-p", "MainPID", "ssh").strip()
    listening = output("ss", "-Hltnp", f"sport = :{port}")
    return f"pid={process}," in listening and "pid=1," not in listening
