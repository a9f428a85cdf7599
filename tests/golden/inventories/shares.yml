# Shares with three copies, also for clients outside the cluster, and with an arbiter that also mounts it.
name: shop
network: {subnet: 10.0.0.0/24}
nodes:
  web1: {address: 10.0.0.21}
  web2: {address: 10.0.0.22}
  fs1: {address: 10.0.0.31}
  fs2: {address: 10.0.0.32}
  fs3: {address: 10.0.0.33}
load_balancers:
  files: {nodes: [fs1, fs2], virtual_ips: [{address: 10.0.0.100}]}
shares:
  uploads:
    nodes: [fs1, fs2, fs3]
    nfs: {through: files, networks: [192.0.2.0/24]}
    mount: {path: /srv/uploads, nodes: [web1, web2]}
  mail:
    nodes: [fs1, fs2]
    arbiter: web1
    mount: {path: /var/mail/shop-1, nodes: [web1]}
  homes: # only for clients with a Kerberos ticket
    nodes: [fs1, fs2, fs3]
    nfs:
      through: files
      networks: [192.0.2.0/24]
      kerberos: {principal: nfs/files.example.org@EXAMPLE.ORG, keytab: nfs_keytab, security: krb5i}
