"""The realm of Hadoop: its keys, its users, and what is refused."""

import base64
import re

import pytest
import yaml

from cluster_cli.render.load import TopologyError, parse
from cluster_cli.security.secrets import keytab
from cluster_cli.services.hadoop import precheck, security
from tests.paths import ROOT

TEXT = (ROOT / "tests/golden/inventories/hadoop.yml").read_text()


def with_kerberos(section, **others):
    sections = yaml.safe_load(TEXT) | others
    sections["hadoop"]["kerberos"] = section
    return parse(yaml.safe_dump(sections))


def test_a_keytab_is_split_by_principal():
    names = ["hdfs/lake@LAKE", "HTTP/n1.lake@LAKE", "HTTP/n2.lake@LAKE"]
    whole = keytab.encode(keytab.entry_for(name, keytab.derived_password("key", name)) for name in names)
    assert keytab.principals(keytab.part_of(whole, names[:2])) == sorted(names[:2])
    assert len({base64.b64decode(keytab.part_of(whole, [name]))[-32:] for name in names}) == 3


@pytest.mark.parametrize(
    ("section", "known", "unknown"),
    [
        ({"users": ["alice"]}, "alice@{}", "leaver@{}"),
        ({"users": ["alice"]}, "alice@{}", "alice@OTHER"),
        ({"realm": "EXAMPLE.COM", "keytab": "keys"}, "anybody@{}", "anybody@OTHER"),
    ],
)
def test_only_users_of_the_realm_have_a_name(section, known, unknown):
    topology = with_kerberos(section)
    [pattern] = re.findall(r"RULE:\[1:\S+?\]\((\S+)\)s", security.name_rules(topology, topology.hadoop))
    realm = security.realm(topology)
    assert re.fullmatch(pattern, known.format(realm))
    assert not re.fullmatch(pattern, unknown.format(realm))


@pytest.mark.parametrize(
    ("section", "others", "text"),
    [
        ({"enabled": False}, {"firewall": {"enabled": False}}, "anybody can read and delete"),
        ({"enabled": False, "users": ["alice"]}, {}, "has no effect"),
        ({"realm": "EXAMPLE.COM"}, {}, "both `realm` and `keytab`"),
        ({"nodes": ["m1"]}, {}, "nobody could log in"),
        ({"users": ["hdfs"]}, {}, "has a principal already"),
    ],
)
def test_what_is_refused(section, others, text):
    with pytest.raises(TopologyError, match=text):
        with_kerberos(section, **others)


def test_only_servers_with_another_realm_need_consent():
    topology = with_kerberos({})

    def losses(realm):
        return list(precheck.losses(topology, {"m1": {"realm": realm, "clients": ["10.0.0.9"]}}))

    assert losses(None) == losses(security.realm(topology)) == []
    [loss] = losses("")
    assert "10.0.0.9" in loss.text
    assert "enabled: false" in loss.advice
