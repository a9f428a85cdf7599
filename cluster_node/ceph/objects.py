"""Back up and restore buckets of this node's gateway. The store's arguments are ACCOUNT BUCKET.

With ACCOUNT [--except=BUCKET...], the store has the account's other buckets, which the topology does not list.
"""

from collections.abc import Collection, Iterator
from dataclasses import dataclass, field
from typing import IO

from cluster_node.base import objects
from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.object_store import Entry, ObjectStore
from cluster_node.ceph.bucket import Bucket, parse
from cluster_node.ceph.s3 import Client
from cluster_node.ceph.tools import GATEWAY_PORT, SECRETS, SETTINGS

EXCEPT = "--except="


@dataclass
class OtherBuckets:
    """The buckets that an account's clients have created. The name of an entry is BUCKET/KEY."""

    client: Client
    owner: str
    listed: Collection[str]
    created: set[str] = field(default_factory=set)

    def names(self) -> list[str]:
        """Return the names of the buckets."""
        rows = parse(self.client.demand("GET", "/")).iterfind(".//{*}Bucket/{*}Name")
        return [row.text for row in rows if row.text and row.text not in self.listed]

    def locate(self, entry: Entry) -> tuple[Bucket, Entry]:
        """Return the bucket of an entry, and the entry within that bucket."""
        name, _, key = entry.name.partition("/")
        return Bucket(self.client, self.owner, name), entry._replace(name=key)

    def entries(self) -> Iterator[Entry]:
        """Yield the entries of all buckets."""
        for name in self.names():
            rows = Bucket(self.client, self.owner, name).entries()
            yield from (row._replace(name=f"{name}/{row.name}") for row in rows)

    def read(self, entry: Entry) -> tuple[Entry, IO[bytes]] | None:
        """Open an object; None if it is gone."""
        bucket, inner = self.locate(entry)
        found = bucket.read(inner)
        return found and (found[0]._replace(name=entry.name), found[1])

    def write(self, entry: Entry, content: IO[bytes]) -> None:
        """Write an object, and create its bucket if that is missing. Raises RefusedError for a listed bucket."""
        bucket, inner = self.locate(entry)
        if bucket.name in self.listed:
            raise RefusedError(f"the bucket {bucket.name} has its own backup now; restore this one to a directory")
        if bucket.name not in self.created and bucket.name not in self.names():
            self.client.demand("PUT", f"/{bucket.name}")
        self.created.add(bucket.name)
        bucket.write(inner, content)

    def delete(self, entry: Entry) -> None:
        """Delete an object, if it exists. Its bucket stays."""
        bucket, inner = self.locate(entry)
        bucket.delete(inner)


def open_store(account: str, *choice: str) -> ObjectStore:
    """Return a bucket, or the account's other buckets."""
    settings = read_json(SETTINGS)
    client = Client(settings["gateway"], GATEWAY_PORT, *read_json(SECRETS)["s3"][account][:2])
    if choice and not choice[0].startswith(EXCEPT):
        return Bucket(client, account, choice[0])
    listed = settings["cluster"]["accounts"][account]
    return OtherBuckets(client, account, {*listed, *(word.removeprefix(EXCEPT) for word in choice)})


def main() -> int:
    """Execute the step that the command line names."""
    return objects.run(open_store)
