# Files of two nodes are backed up; one of them holds a database, too.
name: shop
network: {subnet: 192.0.2.0/24}
nodes:
  db1: {address: 192.0.2.21}
  db2: {address: 192.0.2.22}
  web1: {address: 192.0.2.31}
  bak1: {address: 192.0.2.41}
databases:
  main: {mode: replication, nodes: [db1, db2]}
backup:
  nodes: [bak1]
  overdue: {files: 1d}
  files:
    site: {nodes: [web1, db1], paths: [/srv/www, /etc/passwd]}
    mail: {nodes: [web1], paths: [/var/mail], fetched: hourly}
monitoring: {nodes: [bak1], receivers: none}
