# A primary with a replica, and two backup nodes. bak1 stores backups in a directory, and also runs a standby (a delayed
# replica). bak2 stores backups in an S3 bucket on the node s3.
name: m-backup
provider: podman
network: {subnet: 10.89.145.128/25}

nodes:
  db1: {}
  db2: {}
  bak1: {}
  bak2: {}
  s3: {address: 10.89.145.140}

databases:
  main:
    mode: replication
    nodes: [db1, db2]
    schemas: [shop]
    standby: {bak1: 1m}
    settings: {innodb_buffer_pool_size: 64M, performance_schema: "OFF"}

backup:
  nodes: [bak1, bak2]
  stores:
    bak2:
      s3:
        endpoint: https://10.89.145.140:8443
        bucket: backups
        authority: store/authority.pem
        access_key_id: store_key_id
        secret_access_key: store_key
  schedule: {binlogs: 10s, jitter: 0s}
