# A Galera group of two nodes, and an arbiter that is also the backup and monitoring node.
name: m-database
provider: podman
network: {subnet: 10.89.147.0/25}

nodes:
  db1: {}
  db2: {}
  vote: {}

databases:
  main:
    nodes: [db1, db2]
    arbiter: vote
    schemas: [shop, stock]
    accounts:
      reader: {schemas: [shop], rights: read}
      writer: {schemas: [shop, stock]}
      owner: {schemas: [stock], rights: owner}
    settings: {innodb_buffer_pool_size: 64M, performance_schema: "OFF", max_connections: 60}

applications:
  shop: {nodes: [vote], user: shop, databases: {main: writer}, secrets: [session_key], restart: [shop-worker]}

backup:
  nodes: [vote]
  files:
    host: {nodes: [db1, db2], paths: [/etc/hostname, /etc/apt]}
    root: {nodes: [db1], paths: [/root]}

monitoring: {nodes: [vote], grafana: {}}
