---
# A primary, two replicas (one delayed by an hour), and a spare node, which has no data until it replaces another node.
# The accounts cover all three kinds of rights: read, write and owner.
name: m-replication
provider: podman
network: {subnet: 10.89.131.0/24}

nodes:
  db1: {}
  db2: {}
  db3: {}
  free1: {}

databases:
  main:
    mode: replication
    nodes: [db1, db2, db3]
    delayed: {db3: 1h}
    spares: [free1]
    schemas: [shop, stock, tenant_1, tenant11, My-shop.2]
    accounts:
      reader: {schemas: [shop], rights: read}
      writer: {schemas: [shop, stock]}
      owner: {schemas: [stock], rights: owner}
      Jane.Doe-1: {schemas: [tenant_1, My-shop.2]}
    settings:
      innodb_buffer_pool_size: 64M
      performance_schema: false
      max_connections: 60
      default_time_zone: Europe/Athens
      sql_mode: ANSI_QUOTES,STRICT_TRANS_TABLES
    my_cnf: plugin_load_add = server_audit
