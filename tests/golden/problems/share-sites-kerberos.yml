name: shop
provider: podman
network: {subnet: 10.0.0.0/24}
nodes: {"east[1:3]": {site: east}, "west[1:3]": {site: west}, witness: {site: north}}
load_balancers:
  east: {nodes: [east1, east2], virtual_ips: [{address: 10.0.0.100}]}
  west: {nodes: [west1, west2], virtual_ips: [{address: 10.0.0.101}]}
shares:
  homes:
    nodes: [east1, east2, east3]
    nfs: {through: east, networks: [192.0.2.0/24], kerberos: {principal: nfs/files@SHOP.TEST, keytab: key}}
  homes-west:
    second_site: {of: homes, witness: witness}
    nodes: [west1, west2, west3]
    nfs: {through: west, networks: [192.0.2.0/24]}
