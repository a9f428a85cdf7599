"""An account that leaves the topology can start nothing new, although its client is connected."""

import pytest

from cluster_cli.security.secrets.store import Secrets

from .conftest import running_lab
from .support.command import cluster, wait_for

NODES, AUTHORITY = ("n1", "n2"), "/etc/cluster/certificates/ca.pem"
TOPOLOGY = """\
name: e2e-former
provider: podman
network: {subnet: 10.89.125.0/24}
hardening: {enabled: false}
nodes: {"n[1:3]": {}}
databases:
  main:
    nodes: [n1, n2]
    arbiter: n3
    schemas: [shop]
    settings: {innodb_buffer_pool_size: 64M}
    accounts:
      shop: {schemas: [shop]}
      leaver: {schemas: [shop], rights: owner}
caches:
  sessions:
    nodes: [n1, n2, n3]
    memory: 64m
    accounts:
      shop: {}
      leaver: {keys: ["own:*"]}
"""
WITHOUT_LEAVER = "".join(line for line in TOPOLOGY.splitlines(keepends=True) if "leaver" not in line)


@pytest.fixture(scope="module")
def lab(tmp_path_factory):
    with running_lab(tmp_path_factory.mktemp("former"), TOPOLOGY, "--no-verify") as stack:
        yield stack


def password(lab, name):
    return Secrets.open(lab.workspace.paths.secrets, "e2e-former").get(name)


def sql(lab, node, account, word=""):
    word = word or password(lab, f"database_main.{account}")
    return f"mariadb --no-defaults -h {node} --ssl-ca {AUTHORITY} -u {account} '-p{word}' -N shop"


def redis(lab, account):
    login = f"--user {account} --pass '{password(lab, f'cache_sessions.{account}')}' --no-auth-warning"
    return f"redis-cli --tls --cacert {AUTHORITY} -h {lab.status()['caches']['sessions']['primary']} {login}"


def answer(lab, command):
    return lab.on("n1", f"{command} 2>&1; true").strip()


def up(lab, text, *options, code=0):
    (lab.folder / "topology.yml").write_text(text)
    done = cluster("up", lab.folder, "--no-verify", "-o", "json", *options)
    assert done.code == code, done
    return done


def test_an_account_of_a_cache_has_only_its_channels(lab):
    shop, leaver = redis(lab, "shop"), redis(lab, "leaver")
    assert answer(lab, f"{leaver} publish own:news a") == "0"
    assert answer(lab, f"timeout 10 {leaver} subscribe news").startswith("NOPERM")
    assert answer(lab, f"{shop} publish news a") == answer(lab, f"{shop} publish __other a") == "0"
    assert answer(lab, f"timeout 3 stdbuf -oL {shop} psubscribe 'news.*'").startswith("psubscribe")
    for client in (shop, leaver):
        assert answer(lab, f"{client} publish __sentinel__:hello a").startswith("NOPERM")


def test_a_removed_account_is_cut_off_after_a_question(lab):
    lab.on("n1", "mariadb -e \"CREATE USER own@'%' IDENTIFIED BY 'word'; GRANT SELECT ON shop.* TO own@'%'\"")
    lab.on("n1", f"{sql(lab, 'n1', 'leaver')} -e 'CREATE VIEW answer AS SELECT 42'")
    clients = {node: f"{sql(lab, node, 'leaver')} -e 'SELECT SLEEP(9999)'" for node in NODES}
    clients["cache"] = f"{redis(lab, 'leaver')} blpop own:list 0"
    for name, command in clients.items():
        lab.on("n1", f"systemd-run -q --collect --unit=client-{name} {command}")

    def connected():
        return [name for name in clients if answer(lab, f"systemctl is-active client-{name}") == "active"]

    assert "--accept-loss databases.main.accounts.leaver" in up(lab, WITHOUT_LEAVER, "--yes", code=6).err
    assert connected() == list(clients)
    up(lab, WITHOUT_LEAVER, "--accept-loss", "databases.main.accounts.leaver")
    wait_for("the clients to be cut off", lambda: not connected(), 60)
    assert "WRONGPASS" in answer(lab, f"{redis(lab, 'leaver')} get own:a")
    for node in NODES:
        assert "account is locked" in answer(lab, f"{sql(lab, node, 'leaver')} -e 'DO 1'")
        assert answer(lab, f"{sql(lab, node, 'own', 'word')} -e 'SELECT * FROM answer'") == "42"
    assert up(lab, WITHOUT_LEAVER, "--full").json["changed"] == 0


def test_it_works_again_when_it_is_listed_again(lab):
    up(lab, TOPOLOGY)
    assert answer(lab, f"{sql(lab, 'n2', 'leaver')} -e 'SELECT 1'") == "1"
