"""Report, before a run changes this node, whether it has tables and whether they belong to a pair of sites."""

import json
from pathlib import Path

DATA = Path("/var/lib/mysql")
SYSTEM_SCHEMAS = ("mysql", "performance_schema", "sys")


def main() -> None:
    """Print the schemas with tables, and whether the data has the table with the history of the sites."""
    tables = [*DATA.glob("*/*.frm"), *DATA.glob("*/*.ibd")]  # MySQL has no .frm files
    schemas = {table.parent.name for table in tables}.difference(SYSTEM_SCHEMAS)
    print(json.dumps({"schemas": sorted(schemas), "paired": any(DATA.glob("mysql/cluster_site.*"))}))
