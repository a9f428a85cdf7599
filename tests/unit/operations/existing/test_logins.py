"""The logins over SSH that the cluster's settings would end."""

import json
import pwd
import re
import subprocess
import sys
from pathlib import Path

import pytest
import yaml

from cluster_cli.operations.existing import logins
from cluster_node.sent.existing import logins as probe
from tests.paths import ROOT

DEBIAN = {
    "authenticationmethods": "any",
    "passwordauthentication": "yes",
    "kbdinteractiveauthentication": "no",
    "pubkeyauthentication": "yes",
    "permitemptypasswords": "no",
    "permitrootlogin": "without-password",
    "usepam": "yes",
    "authorizedkeysfile": ".ssh/authorized_keys %h/keys-of-%u",
    "allowtcpforwarding": "yes",
    "disableforwarding": "no",
    "forcecommand": "none",
}
CLUSTER = {name.lower(): value for name, value in logins.SETTINGS.items()} | {"allowtcpforwarding": "no"}
HASH, NO_SHELL = "$y$hash", "/usr/sbin/nologin"
SFTP = {"passwordauthentication": "yes", "forcecommand": "internal-sftp"}


@pytest.mark.parametrize(
    ("account", "own", "block", "loss"),
    [
        ({"password": HASH}, {}, {}, "login"),
        ({"password": HASH, "key": "# ssh-ed25519 AAAA"}, {}, {}, "login"),
        ({"password": HASH, "shell": NO_SHELL}, {"passwordauthentication": "no"}, SFTP, "login"),
        ({"password": HASH}, {"passwordauthentication": "no", "kbdinteractiveauthentication": "yes"}, {}, "login"),
        ({"password": HASH, "uid": 0}, {"permitrootlogin": "yes"}, {}, "login"),
        ({"password": ""}, {"permitemptypasswords": "yes"}, {}, "login"),
        ({"password": HASH, "key": "k"}, {}, {}, "password"),
        ({"password": HASH, "key": "k"}, {}, {"authenticationmethods": "publickey,password"}, "second-factor"),
        ({"key": "k", "shell": NO_SHELL}, {}, {}, "forwarding"),
        ({"key": "k", "shell": NO_SHELL}, {}, SFTP, ""),
        ({"key": "k"}, {}, {}, ""),
        ({"password": f"!{HASH}"}, {}, {}, ""),
        ({"password": HASH, "uid": 0}, {}, {}, ""),
        ({"password": HASH}, {"allowusers": "bob"}, {}, ""),
        (
            {"password": HASH},
            {},
            {"authenticationmethods": "publickey password", "passwordauthentication": "yes"},
            "",
        ),
    ],
)
def test_the_loss_of_an_account(tmp_path: Path, account: dict, own: dict, block: dict, loss: str) -> None:  # type: ignore[type-arg]
    """`own` has the machine's settings, and `block` those of a Match block for the account."""
    (tmp_path / "keys-of-ann").write_text(account.get("key", ""))
    entry = ("ann", "x", account.get("uid", 999), 0, "", str(tmp_path), account.get("shell", "/bin/sh"))
    before, after = (
        {name: value.split() for name, value in (DEBIAN | own | added | block).items()} for added in ({}, CLUSTER)
    )
    assert probe.account_loss(before, after, pwd.struct_passwd(entry), account.get("password", "*")) == loss
    assert not loss or loss in logins.LOSSES


def test_each_match_block_gets_a_connection_that_fits_it() -> None:
    blocks = [
        "match User a Address !10.1.0.1,10.1.0.0/16",
        "match address=172.*",
        "match LocalPort 2222",
        "match all",
    ]
    connections = probe.sample_connections([block.split() for block in blocks])
    assert [(row["addr"], row["lport"]) for row in connections[1:]] == [
        ("10.1.0.0", "22"),
        ("172.1.1.1", "22"),
        ("192.0.2.1", "2222"),
    ]


def test_consent_for_one_account_does_not_cover_another() -> None:
    ann, bob, carl = logins.lost_logins("n1", [("login", "ann"), ("login", "bob"), ("password", "carl")], ())
    assert (ann.asks, carl.asks) == (True, False)
    assert list(logins.lost_logins("n1", [("login", "ann"), ("login", "bob")], [ann.key])) == [bob]


def test_the_probe_uses_the_settings_of_the_role() -> None:
    role = ROOT / "roles/ssh_trust"
    defaults = yaml.safe_load((role / "defaults/main.yml").read_text())
    text = (role / "templates/sshd_config.j2").read_text()
    text = re.sub(r"\{\{ '# ' if .*?\}\}", "", text)
    lines = text.replace("{{ ssh_trust_permit_root_login }}", defaults["ssh_trust_permit_root_login"]).splitlines()
    assert {f"{name} {value}" for name, value in logins.SETTINGS.items()} <= set(lines)


def test_the_probe_runs_without_the_projects_packages() -> None:
    args = [sys.executable, "-IS", "-c", logins.source(), json.dumps({"settings": {}})]
    assert subprocess.check_output(args) == b"[]\n"
