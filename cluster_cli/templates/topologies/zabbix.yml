# Zabbix with two servers, its data in Galera, and the front end behind a load balancer. It also watches a web server.
# Run `cluster up`, then `cluster status` for the URL. Log in as Admin, with `cluster secrets show zabbix_admin_password`.
name: {name}
provider: podman # for your own machines: `existing`, with each node's address

lab: {release: trixie}

network:
  subnet: "{net}.0/24"

nodes:
  zbx[1:2]: {}
  db[1:2]: {}
  web1: {}
  bak1: {}

backup: {nodes: [bak1]} # Zabbix's database

load_balancers:
  edge:
    nodes: [zbx1, zbx2]
    virtual_ips:
      - address: "{net}.100" # the web site, the database, and Zabbix at port 8443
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
    settings: {log_bin_trust_function_creators: true} # Zabbix's tables have triggers

zabbix:
  server: {nodes: [zbx1, zbx2], database: main, through: edge, failover_delay: 10s}
  # If you already have a Zabbix, write this instead of `server`. The nodes then get only agents.
  # existing: {url: https://zabbix.example.com, token: zabbix_token, addresses: [192.0.2.10]}

slo: {outage: 45s, failed_requests: 100} # for drills; a standby waits for `failover_delay`
