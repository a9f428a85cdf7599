"""Define the dashboard that shows the virtual IPs and backend servers of haproxy and nginx load balancers."""

from cluster_cli.contract.dashboards import YES_NO, Dashboard, Panel, Row, query, yes_no
from cluster_cli.topology.model import Topology


def has_virtual_ips(topology: Topology) -> bool:
    """Return whether a load balancer has a virtual IP."""
    return any(balancer.virtual_ips for balancer in topology.load_balancers.values())


BALANCERS = Dashboard(
    "balancers",
    "Load balancers",
    "Which nodes hold the virtual IPs, whether the load balancers are running, and which servers are reachable.",
    (
        Row(
            "Virtual IPs",
            (
                Panel(
                    "Holders",
                    query("cluster_virtual_ip_held", "{{address}} {{instance}}"),
                    "Which node holds each virtual IP. There should be exactly one at any time.",
                    "states",
                    value_texts=YES_NO,
                    applies=has_virtual_ips,
                ),
                Panel(
                    "Number of holders",
                    query("sum by (address) (cluster_virtual_ip_held)", "{{address}}"),
                    "If no node holds a virtual IP, clients cannot connect. If two do, some connections fail.",
                    applies=has_virtual_ips,
                ),
                Panel(
                    "Failovers",
                    query("sum by (address) (changes(cluster_virtual_ip_held[$__range])) / 2"),
                    "How often another node took over a virtual IP in the displayed time range.",
                    "table",
                    applies=has_virtual_ips,
                ),
                Panel(
                    "keepalived running",
                    query('cluster_unit_active{unit="keepalived"}', "{{instance}}"),
                    "Whether keepalived, which assigns the virtual IPs to nodes, is running.",
                    "states",
                    value_texts=YES_NO,
                    limits=(1, 0.5),
                    applies=has_virtual_ips,
                ),
            ),
        ),
        Row(
            "Servers",
            (
                yes_no(
                    "Running load balancers",
                    'cluster_unit_active{balances="yes"}',
                    "{{unit}} on {{instance}}",
                    "Whether haproxy or nginx is running.",
                ),
                Panel(
                    "Reachable servers",
                    query(
                        "min by (proxy, server) (cluster_backend_server_up"
                        ' or max by (instance, proxy, server) (haproxy_server_status{state=~"UP|DRAIN"}))',
                        "{{proxy}}/{{server}}",
                    ),
                    "Whether all load balancers reach each server. A backend's unused servers may show as down.",
                    "states",
                    value_texts=YES_NO,
                    limits=(1, 0.5),
                ),
                Panel(
                    "Reachable servers by backend",
                    query(
                        "min by (proxy) (sum by (instance, proxy) (cluster_backend_server_up"
                        ' or max by (instance, proxy, server) (haproxy_server_status{state="UP"})))',
                        "{{proxy}}",
                    ),
                    "Lowest number of servers that any load balancer can reach. If it is 0, clients get errors.",
                ),
            ),
        ),
    ),
    applies=lambda topology: topology.load_balancers,
)
