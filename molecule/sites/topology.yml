# A primary with a replica at each of two sites, and a witness at a third site.
name: m-sites
provider: podman
network: {subnet: 10.89.221.0/24}

nodes:
  east[1:2]: {site: east}
  west[1:2]: {site: west}
  witness1: {site: north}

databases:
  main:
    mode: replication
    nodes: [east1, east2]
    schemas: [shop]
    settings: {innodb_buffer_pool_size: 64M, performance_schema: "OFF"}
  main-west:
    second_site: {of: main, witness: witness1}
    nodes: [west1, west2]
