---
# A replication group of three nodes, and one account for each kind of rights: read, write and owner. The nodes run
# Debian sid, because that release has MySQL packages.
name: m-group-replication
provider: podman
network: {subnet: 10.89.129.0/24}

nodes:
  db1: {release: sid}
  db2: {release: sid}
  db3: {release: sid}

databases:
  main:
    engine: mysql
    mode: group_replication
    nodes: [db1, db2, db3]
    schemas: [shop, stock_room]
    accounts:
      reader: {schemas: [shop], rights: read}
      writer: {schemas: [shop, stock_room]}
      owner: {schemas: [stock_room], rights: owner}
    settings: {innodb_buffer_pool_size: 64M, performance_schema: "OFF", max_connections: 60}
