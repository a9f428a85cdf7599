"""Define where a backup node stores its restic repository: in a directory or in an S3 bucket."""

from typing import Annotated, Literal

from pydantic import Field

from cluster_cli.topology.base import Model
from cluster_cli.topology.fields import HOST, FilePath, SecretName, TextFormat

StorePath = Annotated[
    str,
    TextFormat(r"/[A-Za-z0-9_./-]*[A-Za-z0-9_-]", "an absolute path", "such as /srv/backup", 200),
    Field(json_schema_extra={"examples": ["/srv/backup"]}),
]
PORT = "([1-9][0-9]{0,3}|[1-5][0-9]{4}|6([0-4][0-9]{3}|5([0-4][0-9]{2}|5([0-2][0-9]|3[0-5]))))"
Endpoint = Annotated[
    str,
    TextFormat(
        rf"https://{HOST}(:{PORT})?", "an https address", "without a path, such as https://s3.example.com:9000"
    ),
    Field(json_schema_extra={"examples": ["https://s3.eu-central-1.amazonaws.com"]}),
]
BucketName = Annotated[
    str,
    TextFormat(
        r"[a-z0-9][a-z0-9.-]+[a-z0-9]",
        "a bucket name",
        'lower-case letters, digits, "-" and ".", 3 to 63 characters',
        63,
    ),
    Field(json_schema_extra={"examples": ["shop-backups"]}),
]
PART = r"[A-Za-z0-9_-][A-Za-z0-9_.-]*"
Prefix = Annotated[
    str,
    TextFormat(rf"{PART}(/{PART})*", "a prefix", "without a leading or trailing slash, such as backups/shop", 200),
    Field(json_schema_extra={"examples": ["backups/shop"]}),
]
Region = Annotated[str, TextFormat(r"[A-Za-z0-9-]+", "a region", "such as eu-central-1", 64)]
# These S3 providers have a host name for each bucket, so their default `bucket_lookup` is "dns".
DNS_LOOKUP_DOMAINS = (".amazonaws.com", ".aliyuncs.com")


class S3(Model):
    """An S3 bucket. A node's repository is under `prefix`, in a directory that is named after the node."""

    endpoint: Endpoint = Field(description="URL of the S3 service.")
    bucket: BucketName = Field(description="Name of an existing bucket.")
    prefix: Prefix | None = Field(default=None, description="Prefix of all objects. Default: the cluster's name.")
    region: Region | None = Field(
        default=None, description="Region of the bucket. Default: the region that the S3 service reports."
    )
    bucket_lookup: Literal["dns", "path"] | None = Field(
        default=None,
        description="Whether the bucket is addressed in the host name (`dns`) or in the path (`path`). Default: "
        "depends on the provider in `endpoint`.",
    )
    authority: FilePath | None = Field(
        default=None,
        description="File with the CA certificate of the S3 service, if the system does not trust that CA. The "
        "path is relative to the topology file.",
    )
    access_key_id: SecretName = Field(description="Name of the secret with the access key ID.")
    secret_access_key: SecretName = Field(description="Name of the secret with the secret access key.")

    @property
    def lookup(self) -> Literal["dns", "path"]:
        """Return "dns" if the bucket is addressed in the host name, or "path" if it is addressed in the path."""
        # The provider's wildcard certificate covers only one DNS label, so it does not match a bucket name that
        # contains a dot. Such a bucket must be addressed in the path.
        uses_dns = self.endpoint.split(":")[1].endswith(DNS_LOOKUP_DOMAINS) and "." not in self.bucket
        return self.bucket_lookup or ("dns" if uses_dns else "path")

    def repository(self, cluster: str, node: str) -> str:
        """Return the location of a node's repository in restic's syntax."""
        return f"s3:{self.endpoint}/{self.bucket}/{self.prefix or cluster}/{node}"


class Store(Model):
    """Location of a backup node's repository: a directory or an S3 bucket."""

    path: StorePath = Field(
        default="/srv/cluster-backup",
        description="Directory or mount point for the backup repository, on the backup node.",
    )
    s3: S3 | None = Field(default=None, description="S3 bucket to use instead of a directory.")
