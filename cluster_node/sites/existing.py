"""Report whether this node has data that does not belong to a site pair. This runs before the node is changed."""

import json
from pathlib import Path

DATA = Path("/var/lib/mysql")
SYSTEM_SCHEMAS = ("mysql", "performance_schema", "sys")
SHARES = Path("/var/lib/cluster-shares")
SITE_FILES = ".cluster-site"  # duplicated from shares/folders.py, because this program must be a single file


def single_site_shares() -> list[str]:
    """Return the shares that have files, and have never had two sites."""
    contents = {brick.parent.name: {path.name for path in brick.iterdir()} for brick in SHARES.glob("*/brick")}
    hidden = {name for names in contents.values() for name in names if name.startswith(".glusterfs")}
    return sorted(share for share, names in contents.items() if names - hidden and SITE_FILES not in names)


def main() -> None:
    """Print a JSON object with these keys.

    schemas: The user schemas that have tables.
    paired: Whether the database has the table mysql.cluster_site, which is created only for two sites.
    shares: The result of `single_site_shares`.
    """
    tables = [*DATA.glob("*/*.frm"), *DATA.glob("*/*.ibd")]  # MySQL has no .frm files
    schemas = {table.parent.name for table in tables}.difference(SYSTEM_SCHEMAS)
    paired = any(DATA.glob("mysql/cluster_site.*"))
    print(json.dumps({"schemas": sorted(schemas), "paired": paired, "shares": single_site_shares()}))
