name: shop
provider: podman
network: {subnet: 10.89.50.0/24}
nodes:
  db[1:9]: {}
databases:
  main: {nodes: [db1, db2, db3, db4, db5, db6, db7, db8, db9]}
hardening:
  updates: {start: "02:00", span: 15m}
