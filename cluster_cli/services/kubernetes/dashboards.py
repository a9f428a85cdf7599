"""Define the dashboard for Kubernetes."""

from cluster_cli.contract.dashboards import Dashboard, Panel, Row, query, yes_no

CONTROL_PLANE = (
    yes_no(
        "Servers",
        "cluster_kubernetes_server_up",
        "{{server}} {{instance}}",
        "Whether each server of the control plane works.",
    ),
    Panel(
        "Leader of etcd",
        query("cluster_kubernetes_etcd_leader", "{{instance}}"),
        "Frequent changes point to a slow disk or network.",
        "states",
        value_texts={0: "follower", 1: "leader"},
    ),
)
NODES = (
    yes_no(
        "Ready", "max by (node) (cluster_kubernetes_node_ready)", "{{node}}", "Whether each node can run pods."
    ),
    Panel(
        "Pods of the DNS",
        query("max(cluster_kubernetes_dns_pods)", "ready"),
        "Without one, pods cannot resolve names.",
    ),
    Panel(
        "Certificates",
        query("min by (instance) (cluster_kubernetes_certificate_end_seconds) - time()", "{{instance}}"),
        "Time until the first certificate of each node expires.",
        unit="s",
    ),
)
ROWS = (Row("Control plane", CONTROL_PLANE), Row("Nodes", NODES))
DASHBOARDS = (
    Dashboard(
        "kubernetes",
        "Kubernetes",
        "The control plane, the nodes and the certificates of Kubernetes.",
        ROWS,
        applies=lambda topology: topology.kubernetes,
    ),
)
