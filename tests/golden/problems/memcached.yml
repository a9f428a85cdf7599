name: shop
provider: podman
nodes: {a: {}, b: {}, c: {}}
caches:
  pages: {engine: memcached, nodes: [a], persistence: log, through: edge}
  images: {engine: memcached, nodes: [a, b]}
  parts: {engine: memcached, nodes: [c], accounts: {shop: {rights: read}}}
  sessions: {nodes: [a, b, c], tls: false}
