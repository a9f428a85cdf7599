---
# A Galera group of three nodes, and one account for each kind of rights: read, write and owner.
name: m-galera
provider: podman
network: {subnet: 10.89.128.0/25}

nodes:
  db1: {}
  db2: {}
  db3: {}

databases:
  main:
    nodes: [db1, db2, db3]
    schemas: [shop, stock]
    accounts:
      reader: {schemas: [shop], rights: read}
      writer: {schemas: [shop, stock]}
      owner: {schemas: [stock], rights: owner}
    settings: {innodb_buffer_pool_size: 64M, performance_schema: "OFF", max_connections: 60}
