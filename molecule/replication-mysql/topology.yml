# A MySQL primary with two replicas, one of which is delayed by an hour. There is one account for each kind of rights:
# read, write and owner.
name: m-replication-mysql
provider: podman
network: {subnet: 10.89.132.0/24}

nodes:
  db1: {release: sid}
  db2: {release: sid}
  db3: {release: sid}

databases:
  main:
    engine: mysql
    mode: replication
    nodes: [db1, db2, db3]
    delayed: {db3: 1h}
    schemas: [shop, stock_room]
    accounts:
      reader: {schemas: [shop], rights: read}
      writer: {schemas: [shop, stock_room]}
      owner: {schemas: [stock_room], rights: owner}
    settings: {innodb_buffer_pool_size: 64M, performance_schema: "OFF", max_connections: 60}
