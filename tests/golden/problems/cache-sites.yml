name: shop
provider: podman
network: {subnet: 10.89.1.0/24}
nodes:
  east[1:9]: {site: east}
  west[1:9]: {site: west}
caches:
  pages: {engine: memcached, nodes: [east1, west1], second_site: {site: west}}
  mistyped: {nodes: [east2, east3, west2], second_site: {site: wets}}
  reversed: {nodes: [west3, east4, east5], second_site: {site: west}}
  lopsided: {nodes: [east6, east7, west4], second_site: {site: west}}
