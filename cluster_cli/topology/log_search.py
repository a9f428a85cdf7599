"""Define the topology's section `logs.search`, which makes the logs searchable with OpenSearch."""

from typing import Annotated

from pydantic import Field, PlainSerializer, StrictBool, StrictFloat, StrictInt

from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.fields import DurationRange, Name, Port, Size, TextFormat, duration_text
from cluster_cli.topology.path_types import SoftwareFile
from cluster_cli.topology.spark import Checksum, Text

DEFAULT_VERSION = "3.5.0"
LogRetention = Annotated[int, DurationRange("1d", "3650d"), PlainSerializer(duration_text)]
Version = Annotated[
    str,
    TextFormat(r"3\.[0-9]{1,2}\.[0-9]{1,2}", "a version of OpenSearch 3", f"such as {DEFAULT_VERSION}"),
    Field(json_schema_extra={"examples": [DEFAULT_VERSION]}),
]
SettingName = Annotated[
    str,
    TextFormat(r"[a-z_]+(\.[A-Za-z0-9_-]+)+", "a setting of OpenSearch", "such as search.max_buckets", 200),
    Field(json_schema_extra={"examples": ["search.max_buckets"]}),
]


class Dashboards(Model):
    """OpenSearch Dashboards on each node of OpenSearch. Debian has no such package."""

    repository: Name = Field(
        description="Name of the repository in `system.repositories` that has the package, in the version of "
        "OpenSearch."
    )


class LogSearch(Model):
    """An index of the logs in OpenSearch. The receivers fill it from their files."""

    nodes: NodeList = Field(description="Nodes that run OpenSearch: one, or at least three.")
    replicas: Annotated[int, Field(ge=0, le=8, strict=True)] | None = Field(
        default=None, description="Further copies of each record. Default: 1, or 0 with one node."
    )
    keep: LogRetention | None = Field(
        default=None, description="How long records stay in the index. Default and maximum: `logs.keep`."
    )
    port: Port = Field(default=9200, description="Port of the API. A node of a database needs 9200 itself.")
    memory: Size = Field(default="1g", description="Java heap. Use at most half of a node's memory.")
    version: Version = Field(default=DEFAULT_VERSION, description="Exact version.")
    source: SoftwareFile | None = Field(
        default=None,
        description="URL or path of the makers' archive for Linux. Required, except in a lab, which then fetches "
        "conda-forge's build.",
    )
    checksum: Checksum | None = Field(
        default=None, description="SHA-512 or SHA-256 of that archive. Required with `source`."
    )
    dashboards: Dashboards | None = Field(default=None, description="OpenSearch Dashboards. Default: none.")
    settings: dict[SettingName, StrictBool | StrictInt | StrictFloat | Text] = Field(
        default={}, description="Your own settings for `opensearch.yml`."
    )

    @property
    def replica_count(self) -> int:
        """The number of replicas, with the default applied."""
        return min(1, len(self.nodes) - 1) if self.replicas is None else self.replicas

    @property
    def local_source(self) -> str:
        """The path of the archive, if it is on the control machine; otherwise empty."""
        return "" if not self.source or self.source.startswith(("http://", "https://")) else self.source
