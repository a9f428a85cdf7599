# A share at two sites, each with its own address for NFS.
name: shop
provider: podman
network: {subnet: 10.89.1.0/24}
nodes:
  east[1:3]: {site: east}
  west[1:3]: {site: west}
  witness1: {site: north}
load_balancers:
  east: {nodes: [east1, east2], virtual_ips: [{address: 10.89.1.100}]}
  west: {nodes: [west1, west2], virtual_ips: [{address: 10.89.1.101}]}
shares:
  uploads:
    nodes: [east1, east2, east3]
    nfs: {through: east, networks: [192.0.2.0/24]}
  uploads-west:
    second_site: {of: uploads, witness: witness1, interval: 1m}
    nodes: [west1, west2]
    arbiter: west3
    nfs: {through: west, networks: [192.0.2.0/24]}
