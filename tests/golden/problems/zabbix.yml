name: watch
provider: podman
nodes:
  n[1:3]: {}
databases:
  main: {nodes: [n1, n2, n3]}
zabbix:
  server: {nodes: [n1, n2], database: main, through: edge, config: DBHost=elsewhere}
  existing: {url: "http://zabbix.example.com", token: zabbix_token, addresses: [192.0.2.10]}
  agent_config: TLSAccept=unencrypted
