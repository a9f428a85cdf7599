# yaml-language-server: $schema=../../docs/reference/topology.schema.json
# A database at two sites. One site accepts the writes, and the other replicates them. A witness node is at a third site.
name: two-sites
provider: podman
lab: {distance: {round_trip: 20ms}}
network: {subnet: 10.89.50.0/24}

nodes:
  east[1:3]: {site: east}
  west[1:3]: {site: west}
  witness1: {site: north}

load_balancers: # each sends writes to the active site, and reads to the site where the load balancer itself is
  east:
    nodes: [east1, east2]
    virtual_ips: [{address: 10.89.50.100}]
  west:
    nodes: [west1, west2]
    virtual_ips: [{address: 10.89.50.101}]

databases:
  main:
    nodes: [east1, east2, east3]
    through: east
    ports: {write: 3316, read: 3317}
    schemas: [shop]
    accounts:
      shop: {schemas: [shop], rights: owner}
  main-west:
    second_site: {of: main, witness: witness1, hook: announce.sh}
    nodes: [west1, west2, west3]
    through: west
