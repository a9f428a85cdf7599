"""Read a repository in an S3 bucket with restic on this machine."""

import os
import re
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.memory_files import memory_file
from cluster_cli.control.backup_nodes import backup_nodes
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.topology.fields import HOST
from cluster_cli.topology.stores import PART, PORT

SCHEME = "s3:"
REPOSITORY = re.compile(rf"s3:https://{HOST}(:{PORT})?(/{PART})+")
CERTIFICATE = re.compile("-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----", re.DOTALL)
CREDENTIALS_TEMPLATE = "[default]\naws_access_key_id = {}\naws_secret_access_key = {}\n"


@dataclass(frozen=True)
class Credentials:
    """Credentials for a repository in a bucket.

    Attributes:
        repository: The address in restic's format, "s3:https://HOST/BUCKET/PREFIX".
        key_id: The access key id.
        secret: The secret access key.
        region: The S3 region, or "" for restic's default.
        lookup: The bucket addressing style, "dns" or "path", or "" for restic's default.
        authority: The S3 service's CA certificates in PEM format, or "" if this machine already trusts the CA.
    """

    repository: str
    key_id: str
    secret: str = field(repr=False)
    region: str = ""
    lookup: str = ""
    authority: str = ""


@dataclass(frozen=True)
class ResticOptions:
    """Parameters for restic: options, environment variables, and open file descriptors."""

    args: tuple[str, ...]
    environment: Mapping[str, str]
    files: tuple[int, ...] = ()


def bucket_credentials(workspace: Workspace) -> dict[str, Credentials]:
    """Return the bucket credentials, by backup node. Raises ClusterError if a secret is missing."""
    hosts = [host for host in backup_nodes(workspace) if host.vars.get("backup_s3")]
    secrets = Secrets.open(workspace.paths.secrets, workspace.paths.name) if hosts else None
    by_node = {}
    for host in hosts:
        assert secrets
        s3 = host.vars["backup_s3"]
        by_node[host.name] = Credentials(
            repository=host.vars["backup_store"],
            key_id=secrets.entry(s3["access_key_id"]).value.strip(),
            secret=secrets.entry(s3["secret_access_key"]).value.strip(),
            region=s3["region"],
            lookup=s3["bucket_lookup"],
            authority=read_certificates(Path(s3["authority"])) if s3["authority"] else "",
        )
    return by_node


def read_certificates(file: Path) -> str:
    """Return the PEM certificates in a file (RFC 7468), without any text around them."""
    blocks = CERTIFICATE.findall(file.read_text(encoding="ascii", errors="replace").replace("\r", ""))
    return "".join(f"{block}\n" for block in blocks)


def typed_credentials(repository: str, key_id: str, secret: str) -> Credentials:
    """Return credentials that the user typed."""
    return Credentials(repository, key_id.strip(), secret.strip())


def refuse_invalid_address(address: str) -> None:
    """Raise ClusterError (exit 2) if the text is not the address of a repository in a bucket."""
    if not REPOSITORY.fullmatch(address):
        raise ClusterError(
            f"{address} is not a repository address",
            hint="use a value such as s3:https://host/bucket/shop/bak2",
            code=Exit.USAGE,
        )


@contextmanager
def restic_options(credentials: Credentials) -> Iterator[ResticOptions]:
    """Yield the parameters for restic.

    Secrets are passed in a file that exists only in memory. They are never on disk, in arguments or in the
    environment.
    """
    args = [
        *(["-o", f"s3.region={credentials.region}"] if credentials.region else []),
        *(["-o", f"s3.bucket-lookup={credentials.lookup}"] if credentials.lookup else []),
    ]
    environment = {name: value for name, value in os.environ.items() if not name.startswith("AWS_")}
    with ExitStack() as stack:
        keys = CREDENTIALS_TEMPLATE.format(credentials.key_id, credentials.secret)
        files = [stack.enter_context(memory_file(keys.encode()))]
        environment["AWS_SHARED_CREDENTIALS_FILE"] = f"/proc/self/fd/{files[0]}"
        if credentials.authority:
            files.append(stack.enter_context(memory_file(credentials.authority.encode())))
            args += ["--cacert", f"/proc/self/fd/{files[1]}"]
        yield ResticOptions(tuple(args), environment, tuple(files))
