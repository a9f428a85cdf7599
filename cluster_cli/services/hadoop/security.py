"""Declare how Hadoop uses Kerberos and TLS. See "Hadoop in Secure Mode" in its manual."""

from collections.abc import Iterator
from typing import Any

from cluster_cli.base.keys import hexadecimal_key, password
from cluster_cli.contract.certificate_files import folder
from cluster_cli.contract.declarations import Certificate, SecretDeclaration
from cluster_cli.contract.service import Role
from cluster_cli.services.hadoop.network import NAME, SECTION, trusted_nodes
from cluster_cli.topology import kerberos
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.hadoop import Hadoop
from cluster_cli.topology.kerberos import full_name, node_principal, realm, service_principal
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem
from cluster_node.hadoop.pages import PAGE_PORTS

KDC_UNIT, TRUSTSTORE = "cluster-kdc", "/etc/cluster/hadoop/truststore.p12"
KEYTAB = "${env.KRB5KEYTAB}"  # each unit names that of its account
STORE_PASSWORD = "public"  # noqa: S105 (Java wants one; the mode of the directory protects the key)
RESERVED_USERS = ("root", "hdfs", "yarn", "yarn-manager", "spark")
ACCOUNTS = {"resourcemanager": "yarn-manager", "nodemanager": "yarn"}  # all other servers run as hdfs


def name_rules(topology: Topology, hadoop: Hadoop) -> str:
    """Return the rules that turn principals into users. Hadoop refuses others, also with a ticket or token."""
    own = realm(topology)
    services = (service_principal(topology, it).replace("/", "@") for it in kerberos.service_accounts(topology))
    users = f".*@{own}" if hadoop.kerberos.realm else "|".join(f"{it}@{own}" for it in hadoop.kerberos.users)
    patterns = {"2:$1@$2@$0": "|".join(services), "2:$1@$0": f"root@{own}", "1:$1@$0": users}
    return " ".join(f"RULE:[{form}]({pattern})s/@.*//" for form, pattern in patterns.items() if pattern)


def defaults(topology: Topology, hadoop: Hadoop) -> dict[str, object]:
    """Return the properties that the user's `settings` may change."""
    administrators = "root,hdfs,yarn-manager"
    return {
        "hadoop.security.auth_to_local": name_rules(topology, hadoop),
        "dfs.encrypt.data.transfer.cipher.suites": "AES/CTR/NoPadding",
        "dfs.encrypt.data.transfer.cipher.key.bitlength": 256,
        # Spark's executors cannot renew their token, so it lasts as long as any token may.
        **({"dfs.namenode.delegation.token.renew-interval": 7 * 86_400_000} if topology.spark else {}),
        "dfs.cluster.administrators": administrators,
        "yarn.acl.enable": True,
        "yarn.admin.acl": administrators,
        "yarn.scheduler.capacity.root.acl_administer_queue": administrators,
    }


def for_all(topology: Topology, hadoop: Hadoop) -> dict[str, object]:
    """Return the properties of clients and servers."""
    hdfs = service_principal(topology, "hdfs")

    def pages(key: str, server: str) -> dict[str, str]:
        return {f"{key}.{it}": f"{full_name(topology, it)}:{PAGE_PORTS[server]}" for it in hadoop.servers[server]}

    return {
        "hadoop.security.authentication": "kerberos",
        "hadoop.security.authorization": True,  # only servers may use the protocols between servers
        "hadoop.rpc.protection": "privacy",
        "dfs.data.transfer.protection": "privacy",
        "dfs.block.access.token.enable": True,
        "dfs.http.policy": "HTTPS_ONLY",
        "yarn.http.policy": "HTTPS_ONLY",
        "mapreduce.shuffle.ssl.enabled": True,
        **{f"dfs.{server}.kerberos.principal": hdfs for server in ("namenode", "journalnode", "datanode")},
        **{f"yarn.{server}.principal": service_principal(topology, it) for server, it in ACCOUNTS.items()},
        **pages(f"dfs.namenode.https-address.{topology.name}", "namenode"),
        **pages("yarn.resourcemanager.webapp.https.address", "resourcemanager"),
        **store("ssl.client.truststore", TRUSTSTORE),
    }


def store(prefix: str, path: str) -> dict[str, str]:
    """Return the properties of a file with certificates."""
    return {f"{prefix}.location": path, f"{prefix}.type": "pkcs12", f"{prefix}.password": STORE_PASSWORD}


def for_servers(topology: Topology, hadoop: Hadoop, node: str) -> dict[str, object]:
    """Return the keys and the pages of a node's servers."""
    own, pages = full_name(topology, node), node_principal(topology, "HTTP", node)
    hdfs, yarn = ("namenode", "journalnode", "datanode"), tuple(ACCOUNTS)
    executor = {
        "yarn.nodemanager.container-executor.class": (
            "org.apache.hadoop.yarn.server.nodemanager.LinuxContainerExecutor"
        ),
        "yarn.nodemanager.linux-container-executor.group": "yarn",
    }
    return {
        "hadoop.http.filter.initializers": "org.apache.hadoop.security.AuthenticationFilterInitializer",
        "hadoop.http.authentication.type": "kerberos",
        **{f"{it}.authentication.kerberos.principal": pages for it in ("hadoop.http", "dfs.web")},
        **{f"{it}.authentication.kerberos.keytab": KEYTAB for it in ("hadoop.http", "dfs.web")},
        **{f"dfs.{server}.keytab.file": KEYTAB for server in hdfs},
        **{f"dfs.{server}.kerberos.internal.spnego.principal": pages for server in hdfs[:2]},
        "dfs.journalnode.https-address": f"{own}:{PAGE_PORTS['journalnode']}",
        "dfs.datanode.https.address": f"{own}:{PAGE_PORTS['datanode']}",
        "dfs.datanode.hostname": own,  # clients of WebHDFS are sent there
        **{f"yarn.{server}.keytab": KEYTAB for server in yarn},
        **{f"yarn.{server}.webapp.spnego-principal": pages for server in yarn},
        **{f"yarn.{server}.webapp.spnego-keytab-file": KEYTAB for server in yarn},
        "yarn.nodemanager.webapp.https.address": f"{own}:{PAGE_PORTS['nodemanager']}",
        **store("ssl.server.keystore", "${cluster.runtime}/pages.p12"),
        "ssl.server.keystore.keypassword": STORE_PASSWORD,
        **store("ssl.server.truststore", TRUSTSTORE),
        **(executor if separates_jobs(hadoop) else {}),
    }


def separates_jobs(hadoop: Hadoop) -> bool:
    """Return whether jobs run under their owners' accounts. Only Apache's archive has the program for that."""
    return bool(hadoop.kerberos.enabled and hadoop.source and hadoop.yarn)


def role_vars(topology: Topology, hadoop: Hadoop, node: str) -> dict[str, Any]:
    """Return the value of the variable `hadoop_kerberos`; empty for a node that does not connect with Kerberos."""
    if not realm(topology) or node not in trusted_nodes(topology, hadoop):
        return {}
    addresses, pages = address_texts(topology, "cluster"), node_principal(topology, "HTTP", node)
    accounts = sorted({ACCOUNTS.get(server, "hdfs") for server, nodes in hadoop.servers.items() if node in nodes})
    # A dead KDC delays each login, so the nearest come first, and those that fail with a NameNode last.
    kdcs = sorted(hadoop.kdc_nodes, key=lambda it: (it != node, it in hadoop.namenodes))
    return kerberos.realm_vars(topology) | {
        "kdcs": [addresses[it] for it in kdcs],
        "keys": {"root": [node_principal(topology, "root", node)]}
        | {account: [service_principal(topology, account), pages] for account in accounts},
        "hosts": {addresses[it]: full_name(topology, it) for nodes in hadoop.servers.values() for it in nodes},
        "certificate": folder(NAME),
        "separates_jobs": separates_jobs(hadoop),
        "users": list(hadoop.kerberos.users),
    }


def kdc_role(topology: Topology, hadoop: Hadoop, node: str) -> Role:
    """Return the role of a node that serves the realm."""
    variables = {
        "kdc_realm": realm(topology),
        "kdc_address": address_texts(topology, "cluster")[node],
        "kdc_principals": kerberos.needed_principals(topology),
        "kdc_users": {user: f"{kerberos.USER_SECRET}.{user}" for user in hadoop.kerberos.users},
    }
    return Role("kdc", variables, ("kdc",), (KDC_UNIT,), disables=("krb5-kdc", "krb5-admin-server"))


def certificates(topology: Topology, node: str) -> Iterator[Certificate]:
    """Yield the certificate of a node's pages. A client gets one too, because the CA comes with it."""
    if topology.hadoop and realm(topology) and node in trusted_nodes(topology, topology.hadoop):
        yield Certificate(NAME)


def check_kerberos(topology: Topology, hadoop: Hadoop) -> Iterator[Problem]:
    """Report fields that contradict each other, and a Hadoop that nothing protects."""
    section, path = hadoop.kerberos, (*SECTION, "kerberos")
    if not section.enabled:
        for field in sorted(section.model_fields_set - {"enabled"}):
            yield Problem((*path, field), "has no effect with `enabled: false`", "remove one of them")
        if not topology.firewall.enabled:
            message = "without Kerberos and without the firewall, anybody can read and delete all files"
            yield Problem((*path, "enabled"), message, "enable one of them")
        return
    if bool(section.realm) != bool(section.keytab):
        yield Problem(path, "your own realm needs both `realm` and `keytab`", "set both, or neither")
    for field in ("users", "nodes") if section.realm else ():
        if getattr(section, field):
            yield Problem((*path, field), "is only for the realm that `cluster` sets up", "remove it")
    if section.nodes and len(section.nodes) < 2:
        yield Problem((*path, "nodes"), "nobody could log in while this node is down", "use two or more nodes")
    for index, user in enumerate(section.users):
        if user in RESERVED_USERS:
            yield Problem((*path, "users", index), f"{user} has a principal already", "remove it")


SECRETS = (
    SecretDeclaration(
        kerberos.KEY_SECRET,
        "yields the Kerberos keys of Hadoop's servers, and of root on its nodes",
        hexadecimal_key,
        lambda topology: [kerberos.KEY_SECRET] if topology.hadoop and topology.hadoop.kdc_nodes else [],
        stages=(NAME,),
        why_not_rotatable="servers with the old keys and servers with the new ones would refuse each other",
        leak_hint="stop the units cluster-hadoop-* on all nodes, delete it from secrets.yml, and run "
        "`cluster secrets accept` and `up`",
    ),
    SecretDeclaration(
        f"{kerberos.USER_SECRET}.<account>",
        "the password of the user <account> of Hadoop",
        password,
        lambda topology: [
            f"{kerberos.USER_SECRET}.{user}"
            for user in (topology.hadoop.kerberos.users if topology.hadoop else ())
        ],
        stages=(NAME,),
        has_one_value=lambda *_: True,
    ),
)
