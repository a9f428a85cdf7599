"""Set a runner up by SSH. The runner creates its own key, and gets nothing that is secret."""

import io
import json
import shlex
import subprocess
import tarfile
from collections.abc import Mapping
from pathlib import Path
from typing import IO, Any

from cluster_cli.base.caller import tell
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.connection import Access, path_option, ssh_options
from cluster_cli.operations.bundles.install import open_supply
from cluster_cli.operations.runners import program
from cluster_cli.operations.runners.credentials import Credentials
from cluster_cli.operations.runners.receptor import WORK_TYPE
from cluster_cli.operations.runners.sandbox import MEMORY, PYTHON
from cluster_cli.operations.runners.software import software_files
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.identity import other_secrets_error
from cluster_cli.security.secrets.identity import FOREIGN
from cluster_cli.topology.base import DEFAULT_USER
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.model import Ssh

FILES = Path(__file__).with_name("files")
SETTINGS = "/etc/cluster-runner"
UNIT = "cluster-runner.service"
TIMEOUT_SECONDS = 1800
EXIT_CODES = {2: Exit.USAGE, 75: Exit.LOCKED, 255: Exit.UNREACHABLE}  # of the scripts, and of ssh


def receptor_configuration(node_id: str, port: int) -> list[dict[str, object]]:
    """Return Receptor's configuration: one port, with mutual TLS, and one kind of work, which must be signed."""
    tls = {
        "name": "runner",
        "cert": f"{SETTINGS}/runner.crt",
        "key": f"{SETTINGS}/runner.key",
        "clientcas": f"{SETTINGS}/authority.crt",
        "requireclientcert": True,
        "mintls13": True,
    }
    work = {"command": PYTHON, "params": "-I -m cluster_cli.operations.runners.sandbox", "verifysignature": True}
    return [
        {"node": {"id": node_id, "datadir": f"{MEMORY}/units"}},
        {"log-level": "warning"},
        {"local-only": None},
        {"tls-server": tls},
        {"control-service": {"service": "control", "tcplisten": f":{port}", "tcptls": "runner"}},
        {"work-verification": {"publickey": f"{SETTINGS}/work.pub"}},
        {"work-command": {"worktype": WORK_TYPE, **work}},
    ]


def refuse_other_key(workspace: Workspace, name: str, key: bytes) -> None:
    """Raise ClusterError (exit 2) if a runner answers, and was set up with another verification key than `key`."""
    try:
        installed = run_script(workspace, name, "key.sh")
    except ClusterError:  # nothing can be installed on it either
        return
    if installed not in (b"", key):
        accept = "cluster runners setup --new-keys"
        raise other_secrets_error(workspace.paths.secrets, {name: [FOREIGN]}, accept)


def set_up(workspace: Workspace, name: str, node_id: str, credentials: Credentials) -> None:
    """Install Receptor and this program on a runner, and start Receptor. Raises ClusterError if that fails."""
    topology = workspace.topology
    bundle = deliver_software(workspace, name)
    public_key = run_script(workspace, name, "prepare.sh", " ".join(program.PACKAGES), bundle)
    files = {
        "etc/receptor.yml": json.dumps(receptor_configuration(node_id, topology.runners[name].port)).encode(),
        "etc/authority.crt": credentials.authority_certificate(),
        "etc/runner.crt": credentials.runner_certificate(name, node_id, public_key),
        "etc/work.pub": credentials.verification_key,
        UNIT: (FILES / UNIT).read_bytes(),
        "requirements.txt": program.requirements(topology).encode(),
        "constraints.txt": program.constraints().encode(),
        **{f"program/{path}": content for path, content in program.program_files().items()},
    }
    run_script(workspace, name, "install.sh", bundle, stdin=archive(files))


def deliver_software(workspace: Workspace, name: str) -> str:
    """Send a runner the local software that it lacks. Return the checksum of the bundle; empty without one."""
    bundle = open_supply(workspace).bundle.path if workspace.topology.system.bundle else None
    files = software_files(workspace)
    present = run_script(workspace, name, "software.sh", *files.values()).decode().split()
    for checksum, path in {checksum: path for path, checksum in files.items() if checksum not in present}.items():
        tell(f"sending {path} to the runner {name}")
        with Path(path).open("rb") as file:
            run_script(workspace, name, "receive.sh", checksum, stdin=file)
    return files[str(bundle)] if bundle else ""


def archive(files: Mapping[str, bytes]) -> bytes:
    """Return the files as a compressed tar archive."""
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w:gz", compresslevel=3) as tar:
        for name, content in files.items():
            info = tarfile.TarInfo(name)
            info.size, info.mode = len(content), 0o755 if content.startswith(b"#!") else 0o644
            tar.addfile(info, io.BytesIO(content))
    return buffer.getvalue()


def run_script(
    workspace: Workspace, name: str, script: str, *arguments: str, stdin: bytes | IO[bytes] = b""
) -> bytes:
    """Run a script as root on a runner, and return its output. Raises ClusterError if it fails."""
    root = 'if [ "$(id -u)" = 0 ]; then exec "$@"; else exec sudo -n "$@"; fi'
    words = ["sh", "-c", root, "sh", "sh", "-c", (FILES / script).read_text(), "sh", workspace.topology.name]
    argv = [*ssh_command(workspace, name), shlex.join([*words, *arguments])]
    source: dict[str, Any] = {"input" if isinstance(stdin, bytes) else "stdin": stdin}
    try:
        result = subprocess.run(argv, **source, capture_output=True, timeout=TIMEOUT_SECONDS, check=False)
    except subprocess.TimeoutExpired:
        result = subprocess.CompletedProcess(argv, 1, b"", f"no answer within {TIMEOUT_SECONDS} s".encode())
    if result.returncode == 0:
        return bytes(result.stdout)
    hint = "correct this, then run: cluster runners setup"
    if b"Host key verification failed" in result.stderr:
        hint = f"if the machine was installed anew, delete {known_hosts(workspace, name)}"
    raise ClusterError(
        f"the runner {name} cannot be set up",
        where=workspace.topology.runners[name].address,
        why="; ".join(result.stderr.decode(errors="replace").strip().splitlines()[-3:]),
        hint="wait for the job, then try again" if result.returncode == Exit.LOCKED else hint,
        code=EXIT_CODES.get(result.returncode, Exit.FAILED),
    )


def known_hosts(workspace: Workspace, name: str) -> Path:
    """Return the file with a runner's SSH host key."""
    return workspace.paths.state / f"runner-{name}.known_hosts"


def ssh_command(workspace: Workspace, name: str) -> list[str]:
    """Return the ssh command line for a runner. Its host key is stored at the first contact."""
    topology, runner = workspace.topology, workspace.topology.runners[name]
    if runner.ssh.host_key:
        known_hosts(workspace, name).write_text(f"{name} {runner.ssh.host_key}\n")
    options = [  # ssh uses the first value of an option
        path_option("UserKnownHostsFile", known_hosts(workspace, name)),
        f"StrictHostKeyChecking={'yes' if runner.ssh.host_key else 'accept-new'}",
        f"HostKeyAlias={name}",
        "ServerAliveCountMax=12",
        *ssh_options(Access.from_paths(workspace.paths), Ssh(), is_local=False),
    ]
    argv = ["ssh", *(word for option in options for word in ("-o", option)), "-p", str(runner.ssh.port)]
    if key := runner.ssh.key or topology.ssh.key:
        argv += ["-i", str(resolve_path(workspace.paths.topology, key)), "-o", "IdentitiesOnly=yes"]
    return [*argv, "-l", runner.ssh.user or topology.ssh.user or DEFAULT_USER, runner.address]
