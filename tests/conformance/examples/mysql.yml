# MySQL's group replication on three nodes of Debian sid, which has MySQL packages.
# Services: database
name: c-mysql
provider: podman
lab: {release: sid}
network: {subnet: 10.89.225.0/24}

nodes:
  n[1:4]: {}

databases:
  main:
    engine: mysql
    mode: group_replication
    nodes: [n1, n2, n3]
    schemas: [shop]
    settings: {innodb_buffer_pool_size: 64M, performance_schema: "OFF"}

backup: {nodes: [n4]}
