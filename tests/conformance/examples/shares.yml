# A GlusterFS share on two nodes and an arbiter, with NFS through a virtual IP.
# Services: shares
name: c-shares
provider: podman
network: {subnet: 10.89.229.0/24}

nodes:
  n[1:3]: {}

system: {packages: [libnfs-utils]} # for the client of NFS in drills

load_balancers:
  files: {nodes: [n1, n2], vrrp: {advert_interval: 500ms}, virtual_ips: [{address: 10.89.229.100}]}

shares:
  uploads:
    nodes: [n1, n2]
    arbiter: n3
    nfs: {through: files, networks: [10.89.229.0/24]}
    mount: {path: /srv/uploads, nodes: [n1, n2]}

backup: {nodes: [n3]}

monitoring: {nodes: [n3], interval: 5s}
