"""Tests of the KDC: it has each principal of the topology, and gives no ticket for a wrong password."""

import sandbox
import units

PROFILE = "env KRB5_KDC_PROFILE=/etc/cluster/kdc/kdc.conf KRB5_CONFIG=/etc/cluster/kdc/kdc.conf"
CLIENT = "[libdefaults]\nudp_preference_limit=1\n[realms]\n{kdc_realm} = {{\nkdc = {kdc_address}\n}}\n"
COLLECT = {
    "service": units.state("cluster-kdc"),
    "sandbox": sandbox.question("cluster-kdc"),
    "principals": f"{PROFILE} kadmin.local -p root list_principals",
    "wrong password": lambda node: (
        f"config=$(mktemp); echo '{CLIENT.format(**node.vars)}' >$config; "
        f"echo wrong | LC_ALL=C KRB5_CONFIG=$config kinit -c MEMORY:test {node.vars['kdc_principals'][0]}; "
        "rm $config"
    ),
}


def test_it_runs_confined_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]
    sandbox.check_exposure(observed["sandbox"], 2.5)


def test_it_has_all_principals(node, observed):
    users = {f"{user}@{node.vars['kdc_realm']}" for user in node.vars["kdc_users"]}
    assert {*node.vars["kdc_principals"], *users} <= {*observed["principals"].stdout.split()}


def test_it_refuses_a_wrong_password(observed):
    assert "Password incorrect" in observed["wrong password"].stderr
