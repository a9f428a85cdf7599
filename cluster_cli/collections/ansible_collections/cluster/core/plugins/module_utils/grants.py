"""Privileges of database accounts, shared by the modules for MariaDB and MySQL."""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any

from ansible_collections.cluster.core.plugins.module_utils.database_accounts import RIGHTS

GRANT_PATTERN = re.compile(r"GRANT (.+?) ON (.+?) TO `.+?( WITH GRANT OPTION)?")
ALL, GRANT_OPTION = "ALL PRIVILEGES", "GRANT OPTION"


def wanted_privileges(account: Mapping[str, Any]) -> dict[str, set[str]]:
    """Return the privileges that an account needs, by the object they apply to."""
    return {schema_pattern(schema): set(RIGHTS[account["rights"]]) for schema in account["schemas"]}


def schema_pattern(schema: str) -> str:
    """Return the object of a GRANT for one schema. `_` is escaped, because it is a wildcard in a GRANT."""
    return "`{}`.*".format(schema.replace("_", r"\_"))


def parse_grants(grants: Iterable[str], all_privileges: Collection[str] = (ALL,)) -> dict[str, set[str]] | None:
    """Parse the output of SHOW GRANTS into privileges by object. Return None if a role or proxy is granted.

    `all_privileges` lists the privileges that the server abbreviates as ALL PRIVILEGES on a schema.
    """
    by_target: dict[str, set[str]] = {}
    for line in grants:
        match = GRANT_PATTERN.fullmatch(line)
        if not match:
            return None
        listed, target, option = match.groups()
        # The columns of a privilege are also separated by commas: SELECT (`a`, `b`).
        privileges = {listed} if "(" in listed else set(listed.split(", "))
        if ALL in privileges and target.endswith("`.*"):
            privileges = set(all_privileges)
        by_target.setdefault(target, set()).update(privileges - {"USAGE"}, {GRANT_OPTION} if option else ())
    return {target: privileges for target, privileges in by_target.items() if privileges}


def grant_statements(account_name: str, wanted: Mapping[str, set[str]]) -> Iterator[str]:
    """Yield the statements that grant these privileges to an account."""
    for target, privileges in wanted.items():
        yield f"GRANT {', '.join(sorted(privileges))} ON {target} TO {account_name}"


def privilege_statements(
    account_name: str,
    grants: Iterable[str],
    wanted: Mapping[str, set[str]],
    all_privileges: Collection[str] = (ALL,),
) -> Iterator[str]:
    """Yield the statements that give an account exactly the wanted privileges.

    `grants` is the output of SHOW GRANTS; it is empty for a new account. Missing privileges are granted before
    extra ones are revoked, so clients never lose a privilege that they need. There are two exceptions, in which
    the privileges are briefly lost: the account has a role, or it has ALL PRIVILEGES on a MariaDB schema.
    `cluster` itself grants neither of these.
    """
    current = parse_grants(grants, all_privileges)
    if current is None:
        yield f"REVOKE ALL PRIVILEGES, GRANT OPTION FROM {account_name}"
        yield from grant_statements(account_name, wanted)
        return
    missing = {target: privileges - current.get(target, set()) for target, privileges in wanted.items()}
    yield from grant_statements(
        account_name, {target: privileges for target, privileges in missing.items() if privileges}
    )
    for target, privileges in current.items():
        extra = privileges - wanted.get(target, set())
        if revoked := sorted(extra - {GRANT_OPTION}):
            yield f"REVOKE {', '.join(revoked)} ON {target} FROM {account_name}"
        if GRANT_OPTION in extra:
            yield f"REVOKE {GRANT_OPTION} ON {target} FROM {account_name}"
        if ALL in privileges and target in wanted:  # revoking ALL PRIVILEGES also revoked the wanted ones
            yield from grant_statements(account_name, {target: wanted[target]})
