"""Report, before a run changes this node, whether it has data that does not belong to a pair of sites."""

import json
from pathlib import Path

DATA = Path("/var/lib/mysql")
SYSTEM_SCHEMAS = ("mysql", "performance_schema", "sys")
SHARES = Path("/var/lib/cluster-shares")
SITE_FILES = ".cluster-site"  # see shares/folders.py; this program must be a single file


def single_shares() -> list[str]:
    """Return the shares that have files, and have never had two sites."""
    contents = {brick.parent.name: {each.name for each in brick.iterdir()} for brick in SHARES.glob("*/brick")}
    hidden = {name for names in contents.values() for name in names if name.startswith(".glusterfs")}
    return sorted(share for share, names in contents.items() if names - hidden and SITE_FILES not in names)


def main() -> None:
    """Print the schemas with tables, whether they have the history of the sites, and `single_shares`."""
    tables = [*DATA.glob("*/*.frm"), *DATA.glob("*/*.ibd")]  # MySQL has no .frm files
    schemas = {table.parent.name for table in tables}.difference(SYSTEM_SCHEMAS)
    paired = any(DATA.glob("mysql/cluster_site.*"))
    print(json.dumps({"schemas": sorted(schemas), "paired": paired, "shares": single_shares()}))
