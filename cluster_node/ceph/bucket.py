"""Read and write the objects of one bucket with their metadata, and the bucket's own settings."""

import hashlib
import io
import json
import re
import subprocess
import zlib
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from http import HTTPStatus
from typing import IO
from urllib.parse import quote, unquote
from xml.etree import ElementTree as ET

from cluster_node.base.errors import RefusedError
from cluster_node.base.object_store import Entry
from cluster_node.ceph.s3 import Client, body_of, successful

SETTINGS_KEY = ".cluster-bucket-settings.json"  # the entry that stands for the settings; it is no object
SETTINGS = ("versioning", "acl", "policy", "cors", "lifecycle", "tagging")
HEADERS = (
    *("cache-control", "content-disposition", "content-encoding", "content-language", "content-type", "expires"),
    *("x-amz-meta-", "x-amz-website-redirect-location"),
)
ACL, TAGS = "?acl", "?tagging"  # in the metadata of an entry, these queries stand beside the headers
PART_BYTES, MAX_PARTS = 16 << 20, 10_000
OWNER = re.compile(r"<Owner><ID>([^<]*)</ID>")
INDEX_FIELD = re.compile(r' {8}"(name|tag)": (".*")')


def parse(text: bytes) -> ET.Element:
    """Return a document of the gateway."""
    return ET.fromstring(text)  # noqa: S314


@dataclass(frozen=True)
class Bucket:
    """A bucket as an `ObjectStore`. `client` logs in as the account `owner`."""

    client: Client
    owner: str
    name: str

    def path(self, key: str) -> str:
        """Return the path of an object in a request."""
        return f"/{self.name}/{quote(key)}"

    def entries(self) -> Iterator[Entry]:
        """Yield the settings, and the current version of each object."""
        yield self.read_settings()[0]
        query, marks = "", index_marks(self.name)
        while True:
            page = parse(self.client.demand("GET", f"/{self.name}?{query}encoding-type=url&list-type=2"))
            for row in page.iterfind("{*}Contents"):
                key, time = unquote(row.findtext("{*}Key", "")), row.findtext("{*}LastModified", "")
                if key == SETTINGS_KEY:
                    raise RefusedError(f"backups need the key {key} of the bucket {self.name}; rename that object")
                seconds = datetime.fromisoformat(time.replace("Z", "+00:00")).timestamp()
                version = f"{row.findtext('{*}ETag')} {time} {marks.get(key, 0):x}"
                yield Entry(key, int(row.findtext("{*}Size", "")), version, seconds)
            if page.findtext("{*}IsTruncated") != "true":
                return
            query = f"continuation-token={quote(page.findtext('{*}NextContinuationToken', ''), safe='')}&"

    def read(self, entry: Entry) -> tuple[Entry, IO[bytes]] | None:
        """Open an object; None if it is gone."""
        if entry.name == SETTINGS_KEY:
            return self.read_settings()
        path = self.path(entry.name)
        reply = self.client.open("GET", path)
        if reply.status == HTTPStatus.NOT_FOUND:
            reply.close()
            return None
        headers = {name.lower(): value for name, value in successful(reply, f"GET {path}").getheaders()}
        metadata = {name: value for name, value in headers.items() if name.startswith(HEADERS)}
        for query in (ACL, TAGS) if "x-amz-tagging-count" in headers else (ACL,):
            text = self.setting(path + query)
            if text and (query != ACL or text.count("<Grant>") > 1):  # by default, only the owner has a grant
                metadata[query] = text
        return entry._replace(size=int(headers["content-length"]), metadata=metadata), reply

    def write(self, entry: Entry, content: IO[bytes]) -> None:
        """Create or replace an object. Clients see the old one until the new one is complete."""
        if entry.name == SETTINGS_KEY:
            self.write_settings(json.loads(exactly(content, entry.size)))
            return
        path = self.path(entry.name)
        headers = {name: value for name, value in entry.metadata.items() if name.startswith(HEADERS)}
        if entry.size <= PART_BYTES:
            self.client.demand("PUT", path, exactly(content, entry.size), headers)
        else:
            self.write_parts(path, entry.size, content, headers)
        for query in (query for query in (ACL, TAGS) if query in entry.metadata):
            self.put_setting(path + query, entry.metadata[query])

    def write_parts(self, path: str, size: int, content: IO[bytes], headers: Mapping[str, str]) -> None:
        """Write a large object with a multipart upload."""
        upload = parse(self.client.demand("POST", f"{path}?uploads", headers=headers)).findtext("{*}UploadId", "")
        query, step, parts = f"uploadId={quote(upload, safe='')}", max(PART_BYTES, -(-size // MAX_PARTS)), ""
        try:
            for number, start in enumerate(range(0, size, step), 1):
                target = f"{path}?partNumber={number}&{query}"
                reply = self.client.open("PUT", target, exactly(content, min(step, size - start)))
                body_of(successful(reply, f"PUT {target}"))
                parts += f"<Part><PartNumber>{number}</PartNumber><ETag>{reply.getheader('etag')}</ETag></Part>"
            body = f"<CompleteMultipartUpload>{parts}</CompleteMultipartUpload>"
            self.client.demand("POST", f"{path}?{query}", body.encode())
        except BaseException:
            with suppress(OSError):
                self.client.request("DELETE", f"{path}?{query}")
            raise

    def delete(self, entry: Entry) -> None:
        """Delete an object, if it exists."""
        if entry.name != SETTINGS_KEY:
            self.client.demand("DELETE", self.path(entry.name))

    def setting(self, path: str) -> str:
        """Return a setting of the bucket or of an object; empty if there is none."""
        reply = self.client.open("GET", path)
        if reply.status == HTTPStatus.NOT_FOUND:
            reply.close()
            return ""
        return body_of(successful(reply, f"GET {path}")).decode()

    def put_setting(self, path: str, text: str) -> None:
        """Write a setting. The rights of the account that owned the bucket then go to its present owner."""
        if path.endswith(ACL) and (former := OWNER.search(text)):
            text = text.replace(f"<ID>{former[1]}</ID>", f"<ID>{self.owner}</ID>")
        self.client.demand("PUT", path, text.encode())

    def settings(self) -> dict[str, str]:
        """Return the bucket's settings by name."""
        found = {name: self.setting(f"/{self.name}?{name}") for name in SETTINGS}
        return {name: text for name, text in found.items() if text and (name != "versioning" or "Status" in text)}

    def read_settings(self) -> tuple[Entry, IO[bytes]]:
        """Return the entry for the bucket's settings, and its content."""
        text = json.dumps(self.settings(), indent=2).encode()
        return Entry(SETTINGS_KEY, len(text), hashlib.sha256(text).hexdigest(), 0), io.BytesIO(text)

    def write_settings(self, wanted: Mapping[str, str]) -> None:
        """Give the bucket these settings. S3 cannot take versioning back, so that stays on."""
        present = self.settings()
        for name in (name for name in SETTINGS if wanted.get(name) != present.get(name)):
            if name in wanted:
                self.put_setting(f"/{self.name}?{name}", wanted[name])
            elif name != "versioning":
                self.client.demand("DELETE", f"/{self.name}?{name}")


def index_marks(bucket: str) -> dict[str, int]:
    """Return a number for each key that changes with each write. Raises RefusedError.

    S3's listing stays the same if only the ACL or the tags of an object change. Its tag in Ceph's index does not.
    """
    marks, key = dict[str, int](), ""
    command = ("radosgw-admin", "bucket", "list", f"--bucket={bucket}", f"--max-entries={(1 << 31) - 1}")
    with subprocess.Popen(command, stdout=subprocess.PIPE, encoding="utf-8", errors="replace") as process:
        for found in filter(None, map(INDEX_FIELD.match, process.stdout or ())):  # too large to parse at once
            if found[1] == "name":
                key = json.loads(found[2], strict=False)
            else:
                marks[key] = zlib.crc32(found[2].encode(), marks.get(key, 0))
    if process.returncode:
        raise RefusedError(f"radosgw-admin could not list the bucket {bucket}")
    return marks


def exactly(content: IO[bytes], size: int) -> bytes:
    """Return the next bytes of a stream. Raises RefusedError if it ends before."""
    chunks = []
    while size and (chunk := content.read(size)):
        chunks.append(chunk)
        size -= len(chunk)
    if size:
        raise RefusedError("the backup ends in the middle of an object, which was not written")
    return b"".join(chunks)
