# A MariaDB primary with a replica and a standby. It is backed up and monitored.
# Services: database backup standby monitoring grafana
name: c-replication
provider: podman
network: {subnet: 10.89.224.0/24}

nodes:
  n[1:4]: {}

load_balancers:
  edge:
    nodes: [n2]
    frontends: {shop: {bind: 80, backend: shop}} # for the blackbox exporter
    backends: {shop: {nodes: [n2], port: 8080}}

web:
  shop: {nodes: [n2], port: 8080}

databases:
  main:
    mode: replication
    nodes: [n1, n2]
    standby: {n3: 0s}
    schemas: [shop]
    settings: {innodb_buffer_pool_size: 64M, performance_schema: "OFF"}

backup:
  nodes: [n4]
  files:
    hosts: {nodes: [n1], paths: [/etc/hosts]}

monitoring: {nodes: [n1, n2], interval: 5s, grafana: {nodes: [n1]}}

playbooks:
  package: {file: files/grafana.yml, before: grafana}
