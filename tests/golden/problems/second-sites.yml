name: shop
provider: podman
network: {subnet: 10.89.1.0/24}
nodes:
  n[1:30]: {site: east}
load_balancers:
  east:
    nodes: [n25]
    frontends: {queue: {bind: 5672, mode: tcp, backend: queue}}
    backends: {queue: {nodes: [n27], port: 5672, mode: tcp, one_at_a_time: true}}
  west:
    nodes: [n26]
    frontends: {queue: {bind: 5672, mode: tcp, backend: queue}}
    backends: {queue: {nodes: [n28], port: 5672, mode: tcp, one_at_a_time: true}}
databases:
  main: {nodes: ["n[1:3]"], through: east, schemas: [shop], settings: {event_scheduler: true}}
  other-schemas:
    nodes: ["n[4:6]"]
    through: west
    schemas: [stock]
    second_site: {of: main, witness: n30, hook: missing.sh}
  third: {nodes: ["n[7:9]"], second_site: {of: main}}
  chained: {nodes: ["n[10:12]"], second_site: {of: third}}
  mistyped: {nodes: ["n[13:15]"], second_site: {of: mian}}
  orders: {nodes: [n16, n17], mode: replication, through: east, ports: {write: 3316, read: 3317}}
  orders-west: {nodes: [n18, n19], second_site: {of: orders, lease: 30s}}
