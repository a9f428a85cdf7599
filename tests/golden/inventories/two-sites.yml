# Two databases that are active at different sites, with one witness, and a backup node at each site.
name: shop
provider: podman
network: {subnet: 10.89.1.0/24}
nodes:
  east[1:8]: {site: east}
  west[1:8]: {site: west}
  witness1: {site: north}
load_balancers:
  east: {nodes: [east7, east8], virtual_ips: [{address: 10.89.1.100}]}
  west: {nodes: [west7, west8], virtual_ips: [{address: 10.89.1.101}]}
backup: {nodes: [east7, west7]}
databases:
  main:
    nodes: [east1, east2, east3]
    through: east
    schemas: [shop]
    accounts: {shop: {schemas: [shop]}}
    settings: {max_connections: 300, innodb_buffer_pool_size: 1G}
    backup: {nodes: [east7]}
  main-west:
    second_site: {of: main, witness: witness1, lease: 20s}
    nodes: [west1, west2, west3]
    through: west
    settings: {innodb_buffer_pool_size: 512M}
    backup: {nodes: [west7]}
  stock:
    nodes: [west4, west5, west6]
    backup: {nodes: [west7]}
  stock-east:
    second_site: {of: stock, witness: witness1}
    nodes: [east4, east5, east6]
    backup: {nodes: [east7]}
