"""Write the status of a fleet as one HTML page."""

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from cluster_cli.base import files
from cluster_cli.base.counts import count
from cluster_cli.runs.report.html import template_environment

Row = Mapping[str, Any]


def version_text(row: Row) -> str:
    """Return which design a cluster has, and how that compares with the files."""
    words = {
        "current": "current",
        "differs": "not current",
        "partial": "last run unfinished",
        "unknown": "unknown",
    }
    return f"{row['applied']}, {words[row['version']]}" if row["applied"] else words[row["version"]]


def drift_text(row: Row) -> str:
    """Return whether a cluster has drifted."""
    return "-" if row["drift"] is None else count(len(row["drift"]), "change") if row["drift"] else "none"


def first_remark(row: Row) -> str:
    """Return the most important thing that is wrong with a cluster; empty if nothing is."""
    return next(iter((*row["error"].splitlines(), *row["problems"], *(row["drift"] or ()))), "")


def write_page(document: Row, path: Path) -> None:
    """Write the page for the document of `cluster fleet status`."""
    template = template_environment().get_template("fleet.html.j2")
    files.replace(
        path, template.render(report=document, version_text=version_text, drift_text=drift_text).encode()
    )
