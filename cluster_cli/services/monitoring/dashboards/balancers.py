"""Dashboard of load balancers of both engines: virtual IPs and servers."""

from cluster_cli.services.monitoring.dashboards.panel import YES_NO, Dashboard, Panel, Row, query

BALANCERS = Dashboard(
    "balancers",
    "Load balancers",
    "Holders of virtual IPs, running software, and reachable servers.",
    (
        Row(
            "Virtual IPs",
            (
                Panel(
                    "Holders",
                    query("cluster_virtual_ip_held", "{{address}} {{instance}}"),
                    "Nodes that hold each virtual IP: exactly one at any time.",
                    "states",
                    words=YES_NO,
                    needs="virtual_ips",
                ),
                Panel(
                    "Number of holders",
                    query("sum by (address) (cluster_virtual_ip_held)", "{{address}}"),
                    "With 0, clients cannot connect. With 2, some connections fail.",
                    needs="virtual_ips",
                ),
                Panel(
                    "Failovers",
                    query("sum by (address) (changes(cluster_virtual_ip_held[$__range])) / 2"),
                    "How often another node took over a virtual IP in the displayed time range.",
                    "table",
                    needs="virtual_ips",
                ),
                Panel(
                    "keepalived runs",
                    query('cluster_unit_active{unit="keepalived"}', "{{instance}}"),
                    "Whether keepalived, which assigns the virtual IPs to nodes, is running.",
                    "states",
                    words=YES_NO,
                    limits=(1, 0.5),
                    needs="virtual_ips",
                ),
            ),
        ),
        Row(
            "Servers",
            (
                Panel(
                    "Running load balancers",
                    query('cluster_unit_active{balances="yes"}', "{{unit}} on {{instance}}"),
                    "Whether haproxy or nginx is running.",
                    "states",
                    words=YES_NO,
                    limits=(1, 0.5),
                ),
                Panel(
                    "Reachable servers",
                    query(
                        "min by (proxy, server) (cluster_backend_server_up"
                        ' or max by (instance, proxy, server) (haproxy_server_status{state=~"UP|DRAIN"}))',
                        "{{proxy}}/{{server}}",
                    ),
                    "Whether all load balancers reach a server. Unused servers of a backend can be down.",
                    "states",
                    words=YES_NO,
                    limits=(1, 0.5),
                ),
                Panel(
                    "Reachable servers by backend",
                    query(
                        "min by (proxy) (sum by (instance, proxy) (cluster_backend_server_up"
                        ' or max by (instance, proxy, server) (haproxy_server_status{state="UP"})))',
                        "{{proxy}}",
                    ),
                    "Reachable servers, as the minimum over all load balancers. With 0, clients get errors.",
                ),
            ),
        ),
    ),
    needs="balancers",
)
