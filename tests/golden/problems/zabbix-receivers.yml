name: watch
system: {release: trixie}
network: {subnet: 192.0.2.0/24}
nodes:
  n[1:4]: {address: 192.0.2.11}
load_balancers:
  edge: {nodes: [n4]}
databases:
  main:
    nodes: [n1, n2, n3]
    through: edge
    schemas: [zabbix]
    accounts: {zabbix: {schemas: [zabbix], rights: owner}}
    settings: {log_bin_trust_function_creators: true}
zabbix:
  server: {nodes: [n1], database: main, through: edge}
