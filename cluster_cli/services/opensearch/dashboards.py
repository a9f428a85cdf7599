"""Define the dashboard for the log index."""

from cluster_cli.contract.dashboards import Dashboard, Panel, Row, query, yes_no
from cluster_cli.contract.log_search import log_search

PANELS = (
    yes_no("Members", "cluster_opensearch_member", "{{instance}}", "Whether each node belongs to the index."),
    yes_no("Complete", "min(cluster_opensearch_complete)", "index", "Whether each part of the index has a copy."),
    Panel(
        "Missing copies",
        query("max(cluster_opensearch_missing_copies)", "copies"),
        "The number should return to zero.",
    ),
    Panel("Records", query("max(cluster_opensearch_records)", "records"), "The records that can be searched."),
    Panel("Size", query("max(cluster_opensearch_bytes)", "size"), "The space that the index takes.", unit="bytes"),
)
ROWS = (Row("Index", PANELS),)
DASHBOARDS = (
    Dashboard(
        "opensearch",
        "Log index",
        "The members and the size of the log index in OpenSearch.",
        ROWS,
        applies=log_search,
    ),
)
