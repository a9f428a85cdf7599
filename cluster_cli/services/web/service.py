"""The service `web`: nginx or Apache, which serves a website or acts as a proxy for an application."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import Certificate, Confinement, Listener, RestartableUnit
from cluster_cli.contract.features import Cannot
from cluster_cli.contract.picture import (
    CLIENTS,
    Group,
    Layer,
    Link,
    unit_line,
)
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.services.web.drills import drills
from cluster_cli.services.web.holdings import PAGES, holdings
from cluster_cli.services.web.members import members, nodes_without_balancer
from cluster_cli.services.web.precheck import PRECHECK
from cluster_cli.services.web.rules import RULES
from cluster_cli.services.web.servers import server
from cluster_cli.services.web.upstreams import upstream_tls
from cluster_cli.services.web.variables import web_vars
from cluster_cli.topology import by_node
from cluster_cli.topology.addresses import NetworkName
from cluster_cli.topology.model import Topology
from cluster_cli.topology.platforms import names_of
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.servers import ClusterTls
from cluster_cli.topology.sources import (
    Sources,
    balancers_using,
    client_sources,
    node_sources,
    operator_sources,
    sources_by_address,
    web_nodes_using,
)
from cluster_cli.topology.web_hops import certificate_name, encrypting_balancers

PHP_UNIT = "cluster-php"


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for nodes with web servers."""
    if variables := web_vars(cluster.topology, cluster.access, node):
        engine = variables["web_engine"]
        php = [site["php"] for site in variables["web_sites"] if "php" in site]
        extensions = sorted({f"web/php:{name}" for row in php for name in ("fpm", *row["extensions"])})
        unit = server(names_of(cluster.topology, [node]), engine).unit
        units = (unit, PHP_UNIT) if php else (unit,)
        yield Role("web", variables, (f"web/{engine}", *extensions), units)


def restartable_units(topology: Topology, node: str) -> Iterator[RestartableUnit]:
    """Yield the unit of a node's web server, with the command that checks its configuration."""
    for web in by_node.webs(topology).get(node, {}).values():
        own = server(names_of(topology, [node]), web.engine)
        yield RestartableUnit(own.unit, own.check)
        if web.php:
            yield RestartableUnit(PHP_UNIT)


def log_files(topology: Topology, node: str) -> Iterator[tuple[str, str]]:
    """Yield the unit and the log file pattern of a node's web server."""
    for web in by_node.webs(topology).get(node, {}).values():
        unit = server(names_of(topology, [node]), web.engine).unit
        yield unit, f"/var/log/{unit}/*.log"


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield each port and its allowed sources. Clients may connect directly only if no load balancer uses it."""
    for name, web in topology.web.items():
        for node in web.nodes:
            balancers = balancers_using(topology, node, web.port)
            proxies = node_sources(topology, (*balancers, *web_nodes_using(topology, node, web.port)))
            sources_by_network: dict[NetworkName, Sources] = {
                "cluster": proxies,
                "management": operator_sources(topology),
            }
            sources_by_network |= {} if balancers else {"service": client_sources(topology)}
            path: FieldPath = ("web", name, "port")
            program = server(names_of(topology, [node]), web.engine).unit
            for _, sources, address in sources_by_address(topology, [node], sources_by_network):
                yield Listener(path, node, web.port, f"web {name}", program, sources, destination=address)
            if encrypting := node_sources(topology, encrypting_balancers(topology).get((node, web.port), ())):
                path = ("web", name, "tls_port")
                yield Listener(path, node, web.encrypted_port, f"web {name} over TLS", program, encrypting)


def certificates(topology: Topology, node: str) -> Iterator[Certificate]:
    """Yield the certificate for load balancers. With it comes the CA, which an `upstream` may need."""
    webs = by_node.webs(topology).get(node, {}).values()
    is_encrypted = any((node, web.port) in encrypting_balancers(topology) for web in webs)
    if is_encrypted or any(isinstance(upstream_tls(topology, web), ClusterTls) for web in webs):
        yield Certificate("web", (certificate_name(topology),))


def picture(topology: Topology) -> Iterator[Group | Link]:
    """Yield each group of web servers. Clients connect directly to those that no load balancer uses."""
    for name, web in topology.web.items():
        lines = (unit_line("servers", server(names_of(topology, web.nodes), web.engine).unit, web.nodes),)
        yield Group(("web", name), f"Web · {name}", Layer.APPLICATIONS, web.nodes, web.engine, lines=lines)
        if nodes_without_balancer(topology, web):
            yield Link(CLIENTS, ("web", name), f"http {web.port}")


WEB = Service(
    name="web",
    title="Set up web servers",
    roles=("web",),
    on_node=on_node,
    picture=picture,
    rules=RULES,
    listeners=listeners,
    certificates=certificates,
    needs=("certificates",),
    members=members,
    restartable_units=restartable_units,
    log_files=log_files,
    drills=drills,
    stop_if_removed=(PHP_UNIT,),
    data_folders={PAGES: "the files of web sites"},
    not_backed_up={PAGES: "`up` copies it from `site`; other files belong on a share, or in `backup.files`"},
    holdings=holdings,
    precheck=PRECHECK,
    confined=(
        Confinement(
            ("web",),
            "httpd_t",
            connects=True,
            data_type="httpd_sys_content_t",
            # From a script of the type initrc_exec_t, PHP-FPM starts in the web server's domain, as usual.
            labels={"/run/cluster-php": "httpd_var_run_t", "/usr/local/lib/cluster/php-fpm": "initrc_exec_t"},
            rules=(
                "(allow httpd_t self (process (setrlimit)))",
                "(allow httpd_t self (capability (sys_resource)))",
            ),
        ),
    ),
    cannot={
        "backup": Cannot("`up` copies the pages from `site`", "put other files on a share, or into `backup.files`")
    },
    shown_in="clients",
)
