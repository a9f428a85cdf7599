"""Report what the SSH server of a node does today that must keep working.

Usage: python3 - UNIT USER PORT...

UNIT is the name of the server's systemd units, USER is the cluster's SSH user, and PORT is an SSH port of a node.
The program prints a JSON object with the keys:
    host_keys: The values for `HostKey` with which the server goes on to present all of its keys.
    max_auth_tries: The server's own limit for the number of keys that a client can try.
    own_settings: The names of the cluster's settings that must give way to the machine's own.
    crypto_policy: Whether a system-wide policy chooses the server's algorithms.
    second_factor: Whether the machine's own configuration asks for more than a key.
    exceptions: Pairs of an account and a setting that it keeps, because the machine's own would lock it out.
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
KEY_ALONE, ROOT_WITH_KEY = "AuthenticationMethods publickey", "PermitRootLogin prohibit-password"
EXCEPTION_BLOCK = re.compile(rf'(?m)^Match User "(.*)"\n\s+({KEY_ALONE}|{ROOT_WITH_KEY})$')
METHOD_SETTINGS = {"password": "PasswordAuthentication", "keyboard-interactive": "KbdInteractiveAuthentication"}
CRYPTO_POLICY = "/etc/crypto-policies/back-ends/opensshserver.config"
SOCKET_GENERATOR = "/usr/lib/systemd/system-generators/sshd-socket-generator"  # Ubuntu's
MAX_INCLUDE_DEPTH = 16
Settings = Mapping[str, list[str]]  # the words of each setting, by its name in lower case


def main() -> None:
    """Print the report."""
    unit, user, *ports = sys.argv[1:]
    lines, caller = list(own_lines(CONFIG)), os.environ.get("SUDO_USER") or "root"
    report = {
        "host_keys": host_keys(lines),
        "max_auth_tries": max_auth_tries(lines),
        "own_settings": own_settings(lines),
        "crypto_policy": os.path.exists(CRYPTO_POLICY),
        "second_factor": bool(methods_with_key(lines)),
        "exceptions": exceptions(lines, {user, caller}),
        "jump_accounts": jump_accounts(ports),
        "problems": list(caller_problems(caller, unit)),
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
                    yield from included_lines(included, depth + 1)


def included_lines(path: str, depth: int) -> list[list[str]]:
    """Return the lines of an included file. A `Match` block ends with the file."""
    lines = list(own_lines(path, depth))
    return [*lines, ["match", "all"]] if any(words[0] == "match" for words in lines) else lines


def effective_settings(*options: str) -> Settings:
    """Return the settings that `sshd -T` prints with these options. Return {} if the configuration is invalid."""
    os.makedirs("/run/sshd", mode=0o755, exist_ok=True)
    settings: dict[str, list[str]] = {}
    for name, *words in filter(None, map(str.split, output(SSHD, "-T", "-f", CONFIG, *options).splitlines())):
        settings.setdefault(name.lower(), []).extend(words)  # OpenSSH 10.6 prints names in mixed case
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


def global_value(lines: Sequence[list[str]], setting: str) -> list[str]:
    """Return the words of a setting outside of `Match` blocks, or [] if it is not set."""
    in_block = False
    for name, *words in lines:
        if name == "match":
            in_block = words[0].lower() != "all"
        elif name == setting and not in_block:
            return words
    return []


def max_auth_tries(lines: Sequence[list[str]]) -> int:
    """Return the machine's own `MaxAuthTries`. A lower limit would refuse a key late in a user's agent."""
    value = "".join(global_value(lines, "maxauthtries"))
    return max(int(value), MIN_TRIES) if value.isdigit() else DEFAULT_TRIES


def methods_with_key(lines: Sequence[list[str]]) -> set[str]:
    """Return all methods of the machine's own logins with a key. Return no methods if one key is enough."""
    ways = [way.split(",") for way in global_value(lines, "authenticationmethods")]
    if ["publickey"] in ways:
        return set()
    return {step.partition(":")[0] for way in ways if "publickey" in way for step in way}


def own_settings(lines: Sequence[list[str]]) -> list[str]:
    """Return the settings that are stricter on the machine, and those that its second factor needs."""
    methods = methods_with_key(lines)
    names = [name for method, name in METHOD_SETTINGS.items() if method in methods]
    if methods or ANY_METHOD in lines:
        names.append("AuthenticationMethods")
    if "".join(global_value(lines, "permitrootlogin")).lower() in ("no", "forced-commands-only"):
        names.append("PermitRootLogin")
    return names


def exceptions(lines: Sequence[list[str]], accounts: Collection[str]) -> list[tuple[str, str]]:
    """Return the pairs of an account and a setting of the cluster that the account keeps.

    If the cluster's file has overridden a stricter setting so far, these accounts may depend on that. An
    exception stays until the user deletes it.
    """
    text = read_text(CLUSTER_CONFIG)
    kept, applied = set(EXCEPTION_BLOCK.findall(text)), text.splitlines()
    if KEY_ALONE in applied and methods_with_key(lines):
        kept |= {(account, KEY_ALONE) for account in accounts}
    if ROOT_WITH_KEY in applied and "PermitRootLogin" in own_settings(lines) and "root" in accounts:
        kept.add(("root", ROOT_WITH_KEY))
    return sorted(kept)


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


def caller_problems(name: str, unit: str = "ssh") -> Iterator[str]:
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
    if (closing := closing_setting(settings, address, port)) and follows_configuration(unit, port):
        setting = closing
    if setting:
        yield (
            f"{name} would be locked out when the SSH server is reloaded, because of the setting {setting} in "
            f"{CONFIG} or in a file that it includes. Correct that setting first."
        )


def closing_setting(settings: Settings, address: str, port: str) -> str:
    """Return the setting because of which the server would not listen on an address and port, or ""."""
    pairs = [value.rpartition(":") for value in settings.get("listenaddress", [])]
    hosts = {host.strip("[]").partition("%")[0] for host, _, number in pairs if number == port}
    if not pairs or hosts & {"0.0.0.0", "::", address.partition("%")[0]}:
        return ""
    return "ListenAddress" if hosts else "Port"


def follows_configuration(unit: str, port: str) -> bool:
    """Return whether sshd_config decides about a port, and not a socket unit or a second server.

    Ubuntu generates the addresses of its socket from sshd_config, unless the administrator's drop-in sets them.
    """
    process = output("systemctl", "show", "--value", "-p", "MainPID", unit).strip()
    listening = output("ss", "-Hltnp", f"sport = :{port}")
    drop_ins = glob.glob(f"/etc/systemd/system/{unit}.socket.d/*.conf")
    has_own_addresses = any(re.search(r"(?m)^\s*ListenStream", read_text(path)) for path in drop_ins)
    if os.path.exists(SOCKET_GENERATOR) and not has_own_addresses:
        return f"pid={process}," in listening
    return f"pid={process}," in listening and "pid=1," not in listening
