# A share on two data nodes and an arbiter. Two of the nodes also mount the share, and two serve it with NFS.
name: m-glusterfs
provider: podman
network: {subnet: 10.89.176.0/24}

nodes:
  fs1: {}
  fs2: {}
  fs3: {}

load_balancers:
  files: {nodes: [fs1, fs2], virtual_ips: [{address: 10.89.176.100}]}

shares:
  uploads:
    nodes: [fs1, fs2]
    arbiter: fs3
    nfs: {through: files, networks: [10.89.176.0/24]}
    mount: {path: /srv/uploads, nodes: [fs1, fs3]}
