"""Define the load balancer service, which runs haproxy, nginx or LVS."""

from collections.abc import Iterator

from cluster_cli.base.keys import password
from cluster_cli.contract.declarations import (
    Confinement,
    RestartableUnit,
    SecretDeclaration,
    SystemAccount,
    Target,
)
from cluster_cli.contract.features import Cannot
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.services.load_balancer import backend_rules, load_rules, route_rules, rules, tls_rules
from cluster_cli.services.load_balancer.alerts import alerts
from cluster_cli.services.load_balancer.certificates import certificates
from cluster_cli.services.load_balancer.drills import drills
from cluster_cli.services.load_balancer.listeners import listeners
from cluster_cli.services.load_balancer.lvs import director, field_rules, path_rules
from cluster_cli.services.load_balancer.members import members
from cluster_cli.services.load_balancer.picture import picture
from cluster_cli.services.load_balancer.status import STATUS
from cluster_cli.services.load_balancer.variables import balancer_vars, haproxy_metrics_vars
from cluster_cli.topology.by_node import balancer_of
from cluster_cli.topology.load_balancers import LVS_UNIT
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import BALANCER_PORT

CONFIG_CHECKS = {
    "haproxy": ("haproxy", "-c", "-q", "-f", "/etc/haproxy/haproxy.cfg"),
    "nginx": ("nginx", "-t", "-q"),
    "lvs": ("keepalived", "--check", "--config-test", "--use-file", director.CONFIG_FILE),
}


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for the nodes of load balancers. The role is named after the engine."""
    entry = balancer_of(cluster.topology, node)
    if entry and entry[1].engine == "lvs":
        yield director.role(cluster.topology, entry[1], node)
        return
    for engine, engine_vars in balancer_vars(cluster.topology, node, cluster.access).items():
        variables = {**engine_vars, **haproxy_metrics_vars(cluster.topology, node)}
        yield Role(engine, variables, (engine,), (engine,))


def restartable_units(topology: Topology, node: str) -> Iterator[RestartableUnit]:
    """Yield the unit of the node's load balancer, with the command that checks its configuration."""
    if entry := balancer_of(topology, node):
        yield RestartableUnit(entry[1].unit, CONFIG_CHECKS[entry[1].engine])


def log_files(topology: Topology, node: str) -> Iterator[tuple[str, str]]:
    """Yield the nginx log files; haproxy writes to the journal."""
    entry = balancer_of(topology, node)
    if entry and entry[1].engine == "nginx":
        yield "nginx", "/var/log/nginx/*.log"


def metrics(topology: Topology) -> Iterator[Target]:
    """Yield haproxy's scrape targets. For nginx, role node_exporter reports which servers are up."""
    for balancer in topology.load_balancers.values():
        for node in balancer.nodes if balancer.engine == "haproxy" else ():
            yield Target("haproxy", node, BALANCER_PORT, "haproxy", f"metrics of the balancer of {node}")


def statistics_secrets(topology: Topology) -> list[str]:
    """Return the name of the statistics page's password, if a load balancer has such a page."""
    return ["stats_password"] if any(item.engine != "lvs" for item in topology.load_balancers.values()) else []


def accounts(topology: Topology) -> Iterator[SystemAccount]:
    """Yield the account of HAProxy, if a load balancer uses it."""
    if any(balancer.engine == "haproxy" for balancer in topology.load_balancers.values()):
        yield SystemAccount("haproxy", "load_balancers")


LOAD_BALANCER = Service(
    name="load_balancer",
    title="Set up load balancers",
    roles=("haproxy", "nginx", "lvs"),
    on_node=on_node,
    picture=picture,
    rules=(
        *rules.RULES,
        *backend_rules.RULES,
        load_rules.weights_can_follow_load,
        *route_rules.RULES,
        *tls_rules.RULES,
        *field_rules.RULES,
        *path_rules.RULES,
    ),
    cluster_rules=(path_rules.servers_listen,),
    kernels=director.kernels,
    listeners=listeners,
    certificates=certificates,
    secrets=(
        SecretDeclaration(
            "stats_password",
            'the password of the load balancers\' statistics and metrics (user "stats")',
            password,
            needed_names=statistics_secrets,
            stages=("load_balancer",),
        ),
    ),
    members=members,
    metrics=metrics,
    alerts=alerts,
    dashboards="cluster_cli.services.load_balancer.dashboards",
    restartable_units=restartable_units,
    log_files=log_files,
    drills=drills,
    status=(STATUS,),
    accounts=accounts,
    stop_if_removed=(LVS_UNIT, director.METRICS_UNIT),
    confined=(
        Confinement(
            ("haproxy",),
            "haproxy_t",
            connects=True,
            labels={"/run/haproxy": "haproxy_var_run_t"},
            rules=(
                "(allow haproxy_t self (unix_stream_socket (connectto)))",  # a reload takes over the sockets
                # systemd mounts /dev/log in the chroot.
                "(allow init_t haproxy_var_lib_t (dir (create getattr search write add_name)))",
                "(allow init_t haproxy_var_lib_t (file (create getattr open write mounton)))",
            ),
        ),
        Confinement(
            ("nginx",),
            "httpd_t",
            connects=True,
            rules=(
                "(allow httpd_t self (process (setrlimit)))",
                "(allow httpd_t self (capability (sys_resource)))",
            ),
        ),
    ),
    cannot={"backup": Cannot("load balancers hold no data")},
)
