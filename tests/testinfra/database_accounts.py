"""Distinguish the database accounts that `cluster` manages from the accounts that the server already had."""


def managed_rows(rows: str, accounts: list[dict[str, object]]) -> list[str]:
    """Return the rows (user, host) of the accounts in the topology, and of the accounts of `cluster` itself."""
    names = {account["name"] for account in accounts}
    return [row for row in rows.splitlines() if row.split("\t")[0] in names or row.startswith("cluster")]
