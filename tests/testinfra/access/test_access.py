"""Tests of operator accounts: logins, permissions by role, and refused certificates."""

import shlex
from datetime import timedelta
from functools import partial
from zlib import crc32

import pytest
from ssh_client import CERTIFICATES_ONLY, UserCertificate, log_in

from cluster_cli.base.keys import ssh_private_key

LIST_OPERATORS = "getent group cluster-operators | cut -d: -f4 | tr , '\\n'"
TRY_SUDO = """
sudo -n /usr/local/sbin/cluster-observe status >/dev/null 2>&1; echo "observe $?"
sudo -n /usr/local/sbin/cluster-operate >/dev/null 2>&1; echo "operate $?"
sudo -n id >/dev/null 2>&1; echo "root $?"
"""
USAGE_EXIT_CODE = 2  # exit code of a helper program without arguments
EXPECTED_RIGHTS = {
    "admin": f"observe 0 operate {USAGE_EXIT_CODE} root 0",
    "operator": f"observe 0 operate {USAGE_EXIT_CODE} root 1",
    "read-only": "observe 0 operate 1 root 1",
}


def operator_by_role(node):
    """Return the name of one operator for each role."""
    return {operator["role"]: operator["name"] for operator in node.vars["access_operators"]}


def rights_command(node):
    """Return a shell command that lists the sudo rights of one operator of each role."""
    lines = (
        f"echo {role} $(runuser -u {shlex.quote(name)} -- sh -c {shlex.quote(TRY_SUDO)})"
        for role, name in operator_by_role(node).items()
    )
    return "; ".join(lines) or "true"


COLLECT = {
    "rights": rights_command,
    "sudoers": "visudo -c",
    "expired": f'for name in $({LIST_OPERATORS}); do echo "$name $(getent shadow "$name" | cut -d: -f8)"; done',
    "passwords": f'for name in $({LIST_OPERATORS}); do echo "$name $(getent shadow "$name" | cut -d: -f2)"; done',
    "keys": "cd /etc/ssh/cluster_operators && stat -c '%n %U %a' *",
    "helpers": "stat -c '%U %a' /usr/local/sbin/cluster-observe /usr/local/sbin/cluster-operate",
    "revoked": "ssh-keygen -Qlf /etc/ssh/cluster_revoked_keys",
}


def log_in_as_operator(node):
    """Log in as one operator, chosen by a hash of the node's name. Return None if there are no operators."""
    operators = sorted(operator_by_role(node).values())
    name = operators[crc32(node.name.encode()) % len(operators)] if operators else ""
    return log_in(node, name, [UserCertificate(f"operator-{name}")]) if operators else None


def log_in_with_invalid_certificates(node, certificates):
    """Try to log in as the first operator with invalid certificates. Return None if there are no operators."""
    names = [operator["name"] for operator in node.vars["access_operators"]]
    invalid = (
        [
            UserCertificate(template.principal.format(*names), template.life, authority=template.authority)
            for template in certificates
        ]
        if names
        else []
    )
    return log_in(node, names[0], invalid, CERTIFICATES_ONLY) if names else None


INVALID_CERTIFICATES = {
    "that has expired or was signed by another CA": (
        UserCertificate("operator-{}", life=timedelta(minutes=-1)),
        UserCertificate("operator-{}", authority=ssh_private_key()),
    ),
    "of another operator or of a node": (UserCertificate("operator-another"), UserCertificate("cluster-nodes")),
}
ASK = {
    "login": log_in_as_operator,
    **{
        which: partial(log_in_with_invalid_certificates, certificates=certificates)
        for which, certificates in INVALID_CERTIFICATES.items()
    },
}


def test_operators_can_log_in(asked):
    if asked["login"] is not None:
        assert asked["login"].output == "in\n", asked["login"].errors


def test_operators_have_the_permissions_of_their_role(node, observed):
    actual = dict(line.split(" ", 1) for line in observed["rights"].stdout.splitlines())
    assert actual == {role: EXPECTED_RIGHTS[role] for role in operator_by_role(node)}


@pytest.mark.parametrize("which", INVALID_CERTIFICATES)
def test_a_wrong_certificate_is_refused(asked, which):
    if asked[which] is not None:
        assert asked[which].refused, asked[which].errors
        assert asked[which].offered == len(INVALID_CERTIFICATES[which])


def test_only_former_operators_are_locked(node, observed):
    current = {operator["name"] for operator in node.vars["access_operators"]}
    rows = (line.split(" ") for line in observed["expired"].stdout.splitlines())
    assert {name: bool(expiry) for name, expiry in rows if name} == {
        name: name not in current
        for name in {line.split(" ")[0] for line in observed["expired"].stdout.splitlines()}
    }


def test_operators_have_no_passwords(observed):
    rows = [line.split(" ") for line in observed["passwords"].stdout.splitlines()]
    assert {password.strip("!") for _, password in rows} <= {"*", ""}


def test_only_root_can_change_keys(node, observed):
    rows = [line.split(" ") for line in observed["keys"].stdout.splitlines()]
    assert {name for name, _, _ in rows} == {operator["name"] for operator in node.vars["access_operators"]}
    assert {(owner, mode) for _, owner, mode in rows} <= {("root", "644")}


def test_helper_programs_belong_to_root(observed):
    assert set(observed["helpers"].stdout.splitlines()) == {"root 755"}


def test_sudo_rules_are_valid(observed):
    assert observed["sudoers"].rc == 0, observed["sudoers"].stderr


def test_revoked_certificates_are_refused(node, observed):
    listed = {line.split(": ", 1)[1] for line in observed["revoked"].stdout.splitlines() if ": " in line}
    assert observed["revoked"].rc == 0
    assert {entry for entry in node.vars["ssh_trust_revoked"] if not entry.startswith("SHA256:")} <= listed
