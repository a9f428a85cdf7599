name: shop
provider: podman
nodes: {a: {}, b: {}, c: {}, d: {}, e: {}, f: {}, g: {}}
load_balancers:
  edge: {nodes: [a], frontends: {taken-cache: {bind: 80, mode: tcp, backend: taken-cache}}, backends: {taken-cache: {nodes: [b], port: 80, mode: tcp}}}
  inner: {engine: nginx, nodes: [b]}
databases:
  orders: {nodes: [e, f, g]}
  main: {nodes: [b, c, d]}
caches:
  alone: {nodes: [a]}
  two: {nodes: [b, c]}
  taken: {nodes: [b, c, d], through: edge, backup: true}
  orders: {engine: valkey, nodes: [e, f, g], through: inner, memory: 256MB}
  lost: {engine: valkey, nodes: [e, f, g], through: egde, accounts: {default: {}, cluster_x: {keys: ["a b"]}}}
  named: {engine: valkey, nodes: [e, f, g], through: inner, accounts: {default: {}, cluster_x: {commands: [CONFIG SET, CLIENT LSIT]}}}
  main: {nodes: [a, b, c]}
  free: {nodes: [a, b, c], through: egde}
