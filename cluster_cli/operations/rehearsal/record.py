"""Store the result of a cluster's last rehearsal, so that a fleet can require it."""

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from cluster_cli.base import files

FILE_NAME = "rehearsal.json"


def store_result(state: Path, document: Mapping[str, Any]) -> None:
    """Write the result."""
    files.replace(state / FILE_NAME, json.dumps(document, indent=1).encode())


def has_passed(state: Path, version: str) -> bool:
    """Return whether the last rehearsal was of this version of the files, tried all of it, and passed."""
    try:
        document = json.loads((state / FILE_NAME).read_text(encoding="utf-8"))
    except (OSError, ValueError):
        return False
    return bool(document.get("passed") and document.get("untried") == [] and document.get("version") == version)
