"""Find the files whose entry in a listing does not tell the truth about their content."""

import re
from collections.abc import Iterable
from contextlib import closing
from http.client import HTTPException
from urllib.parse import urlencode

from cluster_node.base.errors import RefusedError
from cluster_node.hadoop.connections import as_user, connect, login
from cluster_node.hadoop.pages import PAGE_PORTS, read_bean

FILE = re.compile(r"(/.*) \d+ bytes, .* block\(s\)(, OPENFORWRITE)?: ", re.DOTALL)
SECONDS = 600


def odd_files(namenode: str) -> tuple[set[str], set[str]]:
    """Return the files that are open for writing, and those with a block that no DataNode has intact."""
    figures = read_bean(namenode, "namenode", "FSNamesystem")
    is_well = figures.get("NumFilesUnderConstruction") == 0 and figures.get("MissingBlocks") == 0
    if is_well and not read_bean(namenode, "namenode", "NameNodeInfo").get("Safemode"):
        return set(), set()
    try:
        with closing(connect(namenode, PAGE_PORTS["namenode"], SECONDS)) as connection:
            query = urlencode({"path": "/", "files": 1, "openforwrite": 1, **as_user("hdfs")})
            connection.request("GET", f"/fsck?{query}", headers=login(namenode))
            return parse(line.decode(errors="replace") for line in connection.getresponse())
    except (OSError, HTTPException) as error:
        raise RefusedError(f"HDFS did not list its open and damaged files: {error}") from None


def parse(lines: Iterable[str]) -> tuple[set[str], set[str]]:
    """Return the open and the damaged files in the output of `hdfs fsck / -files -openforwrite`."""
    path, is_open, damaged, is_complete = "", set[str](), set[str](), False
    text = ""
    for line in lines:
        text = line if line.startswith("/") or not text else text + line  # a name can have several lines
        if found := FILE.match(text):
            path, text = found[1], ""
            is_open.update([path] if found[2] else ())
        if re.search(r" (MISSING|CORRUPT) \d+ blocks of total size \d+ B\.?$", line):
            damaged.add(path)
        is_complete = is_complete or line.startswith("FSCK ended at")
    if not is_complete:
        raise RefusedError("HDFS did not list all its open and damaged files; see: sudo hdfs fsck /")
    return is_open, damaged
