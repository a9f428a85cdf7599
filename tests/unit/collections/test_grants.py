"""The statements that change the privileges of an account."""

from ansible_collections.cluster.core.plugins.module_utils.database_accounts import OWNER, READ
from ansible_collections.cluster.core.plugins.module_utils.grants import privilege_statements, wanted_privileges

ACCOUNT = "`Jane.Doe`@`%`"
USAGE = f"GRANT USAGE ON *.* TO {ACCOUNT} REQUIRE SSL"
READER = {"schemas": ["tenant_1"], "rights": "read"}
READ_GRANT = f"GRANT SELECT, SHOW VIEW ON `tenant\\_1`.* TO {ACCOUNT}"


def test_privileges_apply_to_one_schema() -> None:
    assert wanted_privileges(READER) == {"`tenant\\_1`.*": set(READ)}
    assert list(privilege_statements(ACCOUNT, [], wanted_privileges(READER))) == [READ_GRANT]
    assert list(privilege_statements(ACCOUNT, [USAGE, READ_GRANT], wanted_privileges(READER))) == []


def test_new_privileges_are_granted_before_old_ones_are_revoked() -> None:
    old = f"GRANT SELECT, SHOW VIEW ON `tenant_1`.* TO {ACCOUNT}"
    assert list(privilege_statements(ACCOUNT, [USAGE, old], wanted_privileges(READER))) == [
        READ_GRANT,
        f"REVOKE SELECT, SHOW VIEW ON `tenant_1`.* FROM {ACCOUNT}",
    ]


def test_additional_privileges_are_revoked() -> None:
    with_extras = f"GRANT SELECT, SHOW VIEW, DROP ON `tenant\\_1`.* TO {ACCOUNT} WITH GRANT OPTION"
    assert list(privilege_statements(ACCOUNT, [USAGE, with_extras], wanted_privileges(READER))) == [
        f"REVOKE DROP ON `tenant\\_1`.* FROM {ACCOUNT}",
        f"REVOKE GRANT OPTION ON `tenant\\_1`.* FROM {ACCOUNT}",
    ]


def test_mysql_grant_all_is_kept_for_an_owner_and_revoked_for_a_reader() -> None:
    all_privileges = [USAGE, f"GRANT ALL PRIVILEGES ON `tenant\\_1`.* TO {ACCOUNT}"]
    assert (
        list(
            privilege_statements(ACCOUNT, all_privileges, wanted_privileges({**READER, "rights": "owner"}), OWNER)
        )
        == []
    )
    statements = list(privilege_statements(ACCOUNT, all_privileges, wanted_privileges(READER)))
    assert statements[-2:] == [f"REVOKE ALL PRIVILEGES ON `tenant\\_1`.* FROM {ACCOUNT}", READ_GRANT]


def test_all_privileges_are_revoked_first_if_the_account_has_a_role() -> None:
    statements = list(
        privilege_statements(
            ACCOUNT, [USAGE, f"GRANT `admins` TO {ACCOUNT}", READ_GRANT], wanted_privileges(READER)
        )
    )
    assert statements == [f"REVOKE ALL PRIVILEGES, GRANT OPTION FROM {ACCOUNT}", READ_GRANT]
