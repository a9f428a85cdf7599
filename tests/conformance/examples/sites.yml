# A database at two distant sites, and a witness at a third.
# Services: distance sites database
name: c-sites
provider: podman
lab: {distance: {round_trip: 10ms}}
network: {subnet: 10.89.230.0/24}

nodes:
  east[1:2]: {site: east}
  west[1:2]: {site: west}
  witness1: {site: north}

databases:
  main:
    mode: replication
    nodes: [east1, east2]
    spares: [witness1]
    schemas: [shop]
    settings: {innodb_buffer_pool_size: 64M, performance_schema: "OFF"}
  main-west:
    second_site: {of: main, witness: witness1}
    nodes: [west1, west2]

monitoring: {nodes: [witness1], interval: 5s}
