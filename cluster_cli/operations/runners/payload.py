"""Pack what a command needs on the control machine, and unpack it at the same paths in a runner's sandbox."""

import base64
import gzip
import hashlib
import json
import os
import secrets as random
from collections.abc import Iterator
from dataclasses import asdict, dataclass, field
from pathlib import Path

from cluster_cli.base.current_user import account_name
from cluster_cli.base.files import replace
from cluster_cli.base.keys import password
from cluster_cli.base.paths import ClusterPaths, private_directory
from cluster_cli.base.trees import files_below
from cluster_cli.operations.backups.bundle import referenced_files
from cluster_cli.operations.runners.sandbox import HOME
from cluster_cli.operations.runners.software import software_files
from cluster_cli.render.designs import COPY_VARIABLE, merged_file
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.history import rundir
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.security.secrets.vault import KEY_FILE_ENV, VaultKey
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.local_files import local_files
from cluster_cli.topology.path_types import LOGIN_KEY

JOB_FILE = "runner-job.json"  # in the state directory: the job whose end this machine has not seen yet
LOCAL_STATE = ("lock", "lock.owner.json", "tuning.lock", "twin.lock", "kubeconfig", JOB_FILE)
PASSED_VARIABLES = (
    *("CLUSTER_TOPOLOGY", "CLUSTER_ACCELERATE", "COLORTERM", "COLUMNS", "NO_COLOR", "TERM", "TZ"),
    COPY_VARIABLE,
)
PRIVATE = Path("/run/job")  # in the sandbox
JOURNALS_PER_VERB = 3  # enough to estimate how long the stages take


@dataclass(frozen=True)
class Command:
    """A command for a runner.

    Attributes:
        arguments: The words of the command line.
        only_looks: Whether it leaves the nodes and the history alone, so that it can run beside another command.
        is_repeatable: Whether it may be started again after its runner was lost.
        outputs: The files that it writes at the user's request.
        terminals: Which of "stdout" and "stderr" are a terminal.
        columns: The width of the terminal, or 0.
    """

    verb: str
    arguments: list[str]
    only_looks: bool = False
    is_repeatable: bool = True
    outputs: list[str] = field(default_factory=list)
    terminals: list[str] = field(default_factory=list)
    columns: int = 0


@dataclass(frozen=True)
class Job:
    """A command with everything that it needs.

    Attributes:
        key: Identifies the job in messages.
        files: The mode and the content (base64) of each file, by absolute path.
        software: The checksum of each file that the runner has already, by absolute path.
        watched: The files outside the state directory whose changes go back to the control machine.
        secrets: All secrets as plain text.
        vault_keys: The current vault key, then the earlier ones.
        manages_key: Whether the vault key is in the place where `cluster` keeps it.
        follows_lost_job: Whether a lost job may still hold the locks of the nodes.
    """

    command: Command
    key: str
    cluster: str
    topology: str
    directory: str
    environment: dict[str, str]
    files: dict[str, tuple[int, str]] = field(repr=False)
    software: dict[str, str]
    watched: list[str]
    secrets: str = field(repr=False)
    vault_keys: list[str] = field(repr=False)
    manages_key: bool
    follows_lost_job: bool


def own_files(workspace: Workspace) -> list[Path]:
    """Return the topology, and the files that it refers to."""
    paths, files = workspace.paths, list[Path]()
    designs = merged_file(paths.topology).designs if workspace.topology.extends else ()
    for path in (paths.topology, *designs, paths.grants, *referenced_files(workspace.topology, paths.topology)):
        files += files_below(path).values() if path.is_dir() else [path]
    return [file for file in files if file.is_file()]


def version(workspace: Workspace) -> str:
    """Return a digest that changes with the topology and with the files that it refers to."""
    return hashlib.sha256(b"\0".join(file.read_bytes() for file in own_files(workspace))).hexdigest()


def ssh_keys(workspace: Workspace) -> Iterator[Path]:
    """Yield the private keys with which the nodes are reached."""
    for file in local_files(workspace.topology):
        if file.kind == LOGIN_KEY and file.field[0] != "runners":
            path = resolve_path(workspace.paths.topology, file.name)
            yield from (path, Path(f"{path}-cert.pub"))


def state_files(state: Path) -> Iterator[Path]:
    """Yield what commands read in the state directory. Reports and the journals of old runs are left out."""
    yield from (path for path in state.iterdir() if path.name not in LOCAL_STATE)
    verbs: list[str] = []
    for run in rundir.newest_first(state):
        verbs.append(run.verb)
        yield from run.path.glob("*.json")
        if verbs.count(run.verb) <= JOURNALS_PER_VERB:
            yield run.journal


def collect(workspace: Workspace, command: Command, *, follows_lost_job: bool = False) -> Job:
    """Return the job for a command, from the files as they are now."""
    paths, own = workspace.paths, own_files(workspace)
    files = [file for file in (*own, *ssh_keys(workspace), *state_files(paths.state)) if file.is_file()]
    environment = {"COLUMNS": str(command.columns)} if command.columns else {}
    environment |= {name: os.environ[name] for name in PASSED_VARIABLES if name in os.environ}
    key = VaultKey.for_cluster(paths.name)
    keys = [item.read(paths.secrets).decode() for item in (key, *key.old_keys) if item.path.exists()]
    return Job(
        command=command,
        key=random.token_hex(8),
        cluster=paths.name,
        topology=str(paths.topology),
        directory=str(Path.cwd()),
        environment=environment | {"XDG_STATE_HOME": str(paths.state.parents[1])},
        files={str(file): (file.stat().st_mode & 0o777, read_encoded(file)) for file in files},
        software=software_files(workspace),
        watched=[*map(str, own), *command.outputs],
        secrets=Secrets.open(paths.secrets, paths.name).export_plaintext().decode(),
        vault_keys=keys or [password()],  # secrets in sops need no vault key on the control machine
        manages_key=key.is_managed and bool(keys),
        follows_lost_job=follows_lost_job,
    )


def read_encoded(file: Path) -> str:
    """Return the content of a file as base64."""
    return base64.b64encode(file.read_bytes()).decode()


def encode(job: Job) -> bytes:
    """Return the standard input for sandbox.py."""
    header = {"account": account_name(os.getuid()), "home": str(Path.home())}
    return json.dumps(header).encode() + b"\n" + gzip.compress(json.dumps(asdict(job)).encode(), compresslevel=3)


def decode(payload: bytes) -> Job:
    """Return the job in a payload, which follows the first line."""
    fields = json.loads(gzip.decompress(payload))
    return Job(**fields | {"command": Command(**fields["command"])})


def unpack(job: Job) -> ClusterPaths:
    """Make this process and its file system look like the control machine's. Call it only in the sandbox."""
    os.environ.update(
        job.environment, XDG_CONFIG_HOME=str(PRIVATE), XDG_RUNTIME_DIR=str(private_directory(PRIVATE))
    )
    if not job.manages_key:
        os.environ[KEY_FILE_ENV] = str(PRIVATE / "vault-key")
    for folder in (
        Path(job.directory),
        *(Path(name).parent for name in (*job.files, *job.software, *job.watched)),
    ):
        folder.mkdir(parents=True, exist_ok=True)
    os.chdir(job.directory)
    for name, (mode, content) in job.files.items():
        Path(name).write_bytes(base64.b64decode(content))
        Path(name).chmod(mode)
    for name in job.software.keys() - job.files:
        Path(name).symlink_to(f"{HOME}/software/{job.software[name]}")
    key = VaultKey.for_cluster(job.cluster)
    private_directory(key.path.parent)
    replace(key.path, f"{job.vault_keys[0]}\n".encode())
    for old_key in reversed(job.vault_keys[1:]):
        key.store_old_key(old_key.encode())
    paths = ClusterPaths(Path(job.topology), job.cluster)
    Secrets.open(paths.secrets, paths.name).restore(job.secrets.encode())
    return paths
