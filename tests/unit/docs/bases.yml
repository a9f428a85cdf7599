---
# What the partial topologies in the documentation take for granted. An example is validated as a file that extends, in this order:
#   1. the `template` of its section or page, or else the first whole topology on its page, or else `default`,
#   2. the entry FOLDER/PAGE,
#   3. the entry FOLDER/PAGE#SECTION.
# As in any design, maps are merged, lists are replaced, and `null` removes an entry.
default:
  network: {subnet: 10.0.0.0/24}
  nodes:
    lb[1:2]: {address: 10.0.0.11}
    web[1:3]: {address: 10.0.0.21}
    db[1:3]: {address: 10.0.0.31}
    mon[1:2]: {address: 10.0.0.41}
    bak[1:2]: {address: 10.0.0.51}
    app[1:2]: {address: 10.0.0.61}
  load_balancers:
    edge:
      nodes: [lb1, lb2]
      virtual_ips: [{address: 10.0.0.100}]
      frontends: {plain: {bind: 80, backend: shop}}
      backends: {shop: {nodes: [web1, web2], port: 80}}
  web: {shop: {nodes: [web1, web2]}}
  databases:
    main: {nodes: [db1, db2, db3], through: edge, schemas: [shop], accounts: {shop: {schemas: [shop]}}}

how-to/ceph: {template: ceph}
how-to/drbd: {template: drbd}
how-to/fencing: {template: pacemaker}
how-to/hadoop: {template: hadoop}
how-to/kubernetes: {template: kubernetes}
how-to/lvs: {template: lvs}
how-to/pacemaker: {template: pacemaker}
how-to/san: {template: san}
how-to/slurm: {template: slurm}
how-to/spark: {template: spark}
how-to/zabbix: {template: zabbix}
reference/topology: {template: reference}
