# Galera on two nodes, behind a virtual IP. The third node is the arbiter and the backup node.
# Services: database application_settings
name: c-database
provider: podman
network: {subnet: 10.89.223.0/24}
hardening: {enabled: false}

nodes:
  n[1:3]: {}

load_balancers:
  edge: {nodes: [n2, n3], vrrp: {advert_interval: 500ms}, virtual_ips: [{address: 10.89.223.100, prefer: n3}]}

databases:
  main:
    nodes: [n1, n2]
    arbiter: n3
    through: edge
    ports: {write: 3316, read: 3317}
    schemas: [shop]
    accounts: {shop: {schemas: [shop]}}
    settings: {innodb_buffer_pool_size: 64M, performance_schema: "OFF"}

applications:
  shop: {nodes: [n1, n3], databases: {main: shop}, secrets: [session_key]}

backup: {nodes: [n3]}
