# Three nodes with log collection and with all services that store application data, except databases.
name: m-stores
provider: podman
network: {subnet: 10.89.184.0/24}

nodes:
  n1: {}
  n2: {}
  n3: {address: 10.89.184.13} # also runs the mocks of Elasticsearch and Loki

caches:
  sessions:
    nodes: [n1, n2, n3]
    memory: 64m
    accounts:
      shop: {}
      reports: {keys: ["session:*"], rights: read}
  pages: {engine: memcached, nodes: [n1, n2], memory: 64m}

coordination:
  locks:
    nodes: [n1, n2, n3]
    accounts:
      shop: {prefixes: [/shop/, /service/]}
      report: {prefixes: [/shop/], rights: read}
  flags:
    engine: zookeeper
    nodes: [n1, n2, n3]
    memory: 256m
    accounts:
      shop: {prefixes: [/shop/, /service/flags/]}

load_balancers:
  files: {nodes: [n1, n2], vrrp: {advert_interval: 500ms}, virtual_ips: [{address: 10.89.184.100}]}

shares:
  uploads:
    nodes: [n1, n2]
    arbiter: n3
    nfs: {through: files, networks: [10.89.184.0/24]}
    mount: {path: /srv/uploads, nodes: [n1, n3]}

logs:
  nodes: [n1, n2]
  queue: 64m
  keep_size: 1g
  ship:
    search: {elasticsearch: "https://10.89.184.13:9200", user: cluster, password: search_password}
    loki: {loki: "https://10.89.184.13:3100", tenant: ops, token: loki_token}
