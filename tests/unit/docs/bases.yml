---
# What the partial topologies in the documentation take for granted. An example is validated as a file that extends, in this order:
#   1. the `template` of its section or page, or else the first whole topology on its page, or else `default`,
#   2. the entry FOLDER/PAGE,
#   3. the entry FOLDER/PAGE#SECTION.
# `template` names a template of `cluster init`, a folder of inventories/, or `empty`. SECTION is the heading's anchor, and empty
# below the title. As in any design, maps are merged, lists are replaced, and `null` removes an entry.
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

how-to/adopt:
  network: {subnet: 10.89.190.0/24}
  template: empty
  nodes: {"edge[1:2]": {address: 10.89.190.11}, app1: {address: 10.89.190.21}}
  load_balancers: {edge: {backends: {app-servers: {nodes: [app1], port: 80}, api: {nodes: [app1], port: 81}}}}

how-to/alerts: {monitoring: {receivers: none}}

how-to/applications:
  caches: {sessions: {nodes: [db1, db2, db3], accounts: {shop: {}}}}
  shares: {uploads: {nodes: [db1, db2, db3], mount: {path: /srv/uploads, nodes: [web1, web2]}}}

how-to/balancers#routes-redirects-and-certificates:
  certificates: {acme: {directory: "https://acme.example.com/directory"}}
  load_balancers: {edge: {frontends: {shop: null}, backends: {api: {nodes: [web1], port: 3000}}}}
how-to/balancers#backends:
  load_balancers:
    edge:
      frontends:
        reports: {bind: 81, backend: reports}
        chat: {bind: 82, backend: chat}
        calls: {bind: 83, backend: calls}
        mail: {bind: 25, mode: tcp, backend: mail}

how-to/ceph: {template: ceph}
how-to/ceph#: {template: empty}
how-to/ceph#shares: {nodes: {web1: {}, web2: {}}}
how-to/ceph#images:
  nodes: {db1: {}, "n[1:3]": {}}
  pacemaker: {nodes: [n1, n2, n3], fencing: {ipmi: {}}}

how-to/certificates#use-an-acme-service: {load_balancers: {edge: {frontends: {plain: null}}}}

how-to/databases#mysql-and-several-databases: {nodes: {"my[1:3]": {}}}
how-to/databases#mysql-on-machines-you-have: {nodes: {"my[1:3]": {}}}

how-to/drbd: {template: drbd}

how-to/fencing: {template: empty, nodes: {"n[1:3]": {address: 10.0.0.11}}}
how-to/fencing#: {template: pacemaker, nodes: {"n[1:3]": {}}}
how-to/fencing#levels:
  pacemaker:
    nodes: [n1, n2, n3]
    fencing:
      ipmi: {nodes: {n1: {address: 10.0.9.1}, n2: {address: 10.0.9.2}, n3: {address: 10.0.9.3}}, user: fence, password: ipmi}
      sbd: {watchdog: /dev/watchdog}
      agents:
        pdu-a: {agent: fence_apc_snmp, plugs: {n1: "1", n2: "2", n3: "3"}, options: {ip: 10.0.9.11}}
        pdu-b: {agent: fence_apc_snmp, plugs: {n1: "1", n2: "2", n3: "3"}, options: {ip: 10.0.9.12}}

how-to/hadoop: {template: hadoop}
how-to/firewall#ipsec: {template: drbd}

how-to/kubernetes:
  template: kubernetes
  nodes: {gpu1: {}, bak1: {}}
  backup: {nodes: [bak1]}
  kubernetes: {backup: true}
how-to/kubernetes#your-workloads:
  shares: {uploads: {nodes: ["cp[1:3]"], mount: {path: /srv/uploads, nodes: ["worker[1:2]"]}}}

how-to/labs: {template: empty, provider: podman}

how-to/logs#search-them: {nodes: {logs1: {}, search1: {}}}

how-to/lvs: {template: lvs}
how-to/lvs#in-front-of-haproxy-or-nginx: {nodes: {proxy1: {}, proxy2: {}}}

how-to/operating-systems#try-a-system-in-a-lab: {template: empty, provider: podman, nodes: {web1: {}}}

how-to/pacemaker: {template: pacemaker}

how-to/real-machines#set-up-ssh: {template: empty}

how-to/san:
  template: san
  nodes: {n3: {}}
  pacemaker: {nodes: [n1, n2, n3], quorum_device: null}
how-to/san#an-existing-array:
  template: empty
  networks: {storage: {subnet: 10.0.3.0/24}}
  nodes: {n1: {address: 10.0.0.11, addresses: {storage: 10.0.3.11}}, n3: null}
  pacemaker: null

how-to/second-site: {template: two-sites}
how-to/second-site#shares:
  nodes: {"west[4:5]": {site: west}}
  shares: {uploads: {nodes: ["east[1:3]"], mount: {path: /srv/uploads, nodes: [east1]}}}

how-to/shares#clients-outside-the-cluster: {network: {subnet: 10.0.0.0/24}}

how-to/slurm: {template: slurm}
how-to/slurm#:
  nodes: {"compute[3:8]": {}, "gpu[1:2]": {}}
  shares: {home: {mount: {nodes: [login, "compute[1:8]", "gpu[1:2]"]}}}

how-to/spark: {template: spark}

how-to/tune#add-and-remove-web-servers: {provider: podman, monitoring: {nodes: [mon1]}}

how-to/your-site#php: {web: {shop: {site: null}}}

how-to/zabbix: {template: zabbix}
how-to/zabbix#use-your-own-zabbix: {zabbix: null}

reference/topology: {template: reference}
reference/topology#lab: {template: empty, provider: podman, nodes: {web1: {}}}
reference/topology#caches: {template: full}
reference/topology#coordination: {template: full}
