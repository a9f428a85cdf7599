"""Digests of the files that `cluster` wrote, to detect manual changes."""

import json
import os
from collections.abc import Mapping

from ansible_collections.cluster.core.plugins.module_utils.ledger import FOLDER, write_json

DIGESTS = os.path.join(FOLDER, "files.json")


def record_digests(digests: Mapping[str, str | None]) -> None:
    """Record the digests of files after they were written.

    `digests` maps each path to its digest, or to None if the file was removed.
    """
    try:
        with open(DIGESTS, encoding="utf-8") as handle:
            before = json.load(handle)
    except (FileNotFoundError, ValueError):
        before = {}
    after = {path: digest for path, digest in {**before, **digests}.items() if digest}
    if after != before:
        write_json(DIGESTS, after)
