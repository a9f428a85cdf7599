# yaml-language-server: $schema=../../docs/reference/topology.schema.json
# A shop with a database, a cache for sessions, and uploads that both web servers share.
name: shop
provider: podman
network: {subnet: 10.89.49.0/24}

nodes:
  lb1: {}
  lb2: {}
  web1: {}
  web2: {}
  data1: {}
  data2: {}
  data3: {}

load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips:
      - {address: 10.89.49.100} # port 80: the shop; 3306 and 3307: its database; 6379: its cache
    frontends:
      shop: {bind: 80, backend: shop}
    backends:
      shop: {nodes: [web1, web2], port: 80}

web:
  shop: {nodes: [web1, web2]}

databases:
  main:
    nodes: [data1, data2, data3]
    through: edge
    schemas: [shop]
    accounts:
      shop: {schemas: [shop], rights: owner}
    settings: {innodb_buffer_pool_size: 128M, max_connections: 100}

caches:
  sessions:
    nodes: [data1, data2, data3]
    through: edge
    memory: 128m
    accounts:
      shop: {keys: ["session:*"]}

shares:
  uploads:
    nodes: [data1, data2, data3]
    mount: {path: /srv/uploads, nodes: [web1, web2]}
