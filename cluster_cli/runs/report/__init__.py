"""Build the report of a run, as a JSON document for scripts and as an HTML page."""

from cluster_cli.runs.report.build import build, versions
from cluster_cli.runs.report.html import to_html

__all__ = ["build", "to_html", "versions"]
