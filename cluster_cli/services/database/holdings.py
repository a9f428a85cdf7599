"""Declare the fields that name or locate the data of databases. precheck.py refuses a new name."""

from collections.abc import Iterator

from cluster_cli.contract.holdings import Holding, Locator
from cluster_cli.services.database.harmful_settings import variable_name
from cluster_cli.services.database.server_options import parse_options
from cluster_cli.topology.databases import Database
from cluster_cli.topology.model import Topology

NEW_DATABASE = "add a new database on other nodes, and load a dump into it"
# Server variables that say where the files of tables are, or how they are named.
FILE_VARIABLES = (
    "aria_log_dir_path",
    "ignore_db_dirs",
    "innodb_data_file_path",
    "innodb_data_home_dir",
    "innodb_directories",
    "innodb_log_group_home_dir",
    "innodb_undo_directory",
    "lower_case_table_names",
)


def holdings(topology: Topology) -> Iterator[Holding]:
    """Yield each database, its schemas and its accounts. A second site inherits the latter two."""
    for name, database in topology.databases.items():
        path = f"databases.{name}"
        if database.second_site:
            yield Holding(path, "writes that only this site has are no longer served", (nodes_locator(database),))
            continue
        yield Holding(path, "its data is no longer served or backed up", tuple(locators(database)))
        for schema in database.schemas:
            yield Holding(f"{path}.schemas.{schema}", "its tables stay, but no listed account can use them")
        for account, row in database.accounts.items():
            effect = "the account no longer sees the tables of a schema"
            yield Holding(f"{path}.accounts.{account}", "", (Locator("schemas", row.schemas, effect, "superset"),))


def locators(database: Database) -> Iterator[Locator]:
    """Yield the fields that locate the data of a database."""
    yield Locator("engine", database.engine, "the server cannot read the data", refused=True, advice=NEW_DATABASE)
    effect = "the nodes cannot replicate from each other"
    yield Locator("mode", database.mode, effect, refused=True, advice=NEW_DATABASE)
    yield nodes_locator(database)
    options = [*parse_options(database.my_cnf), *database.settings.items()]
    for variable in FILE_VARIABLES:
        values = [str(value) for option, value in options if variable_name(option) == variable]
        effect = "the server may no longer find or read existing tables"
        yield Locator(f"settings.{variable}", " ".join(values) or "the default", effect)


def nodes_locator(database: Database) -> Locator:
    """Return the locator of a database's nodes."""
    advice = "keep one of the old nodes until the new ones have the data"
    return Locator("nodes", database.nodes, "no node has the data", "overlap", advice=advice)
