# Two servers of Zabbix on Galera, with an agent on every node.
# Services: zabbix
# Needs: podman
name: c-zabbix
provider: podman
lab: {release: trixie}
network: {subnet: 10.89.188.0/24}
nodes:
  n[1:3]: {}
load_balancers:
  edge: {nodes: [n1, n2], virtual_ips: [{address: 10.89.188.100}]}
databases:
  main:
    nodes: [n1, n2]
    arbiter: n3
    through: edge
    schemas: [zabbix]
    accounts:
      zabbix: {schemas: [zabbix], rights: owner}
    settings: {log_bin_trust_function_creators: true}
zabbix:
  server: {nodes: [n1, n2], database: main, through: edge, failover_delay: 10s}
monitoring: {nodes: [n3], interval: 10s}
