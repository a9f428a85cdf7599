# Zabbix in the cluster, beside Prometheus.
name: watch
provider: podman
lab: {release: trixie}
network:
  subnet: "10.89.189.0/24"
nodes:
  zbx[1:2]: {}
  db[1:2]: {}
  web1: {}
load_balancers:
  edge:
    nodes: [zbx1, zbx2]
    virtual_ips:
      - address: "10.89.189.100"
    frontends:
      web: {bind: 80, backend: web}
    backends:
      web: {nodes: [web1], port: 80}
web:
  web: {nodes: [web1]}
databases:
  main:
    nodes: [db1, db2]
    arbiter: web1
    through: edge
    schemas: [zabbix]
    accounts:
      zabbix: {schemas: [zabbix], rights: owner}
    settings: {log_bin_trust_function_creators: true}
zabbix:
  server: {nodes: [zbx1, zbx2], database: main, through: edge}
  templates: {ICMP Ping: [web1]}
  macros: {CPU.UTIL.CRIT: 95}
monitoring: {nodes: [web1]}
