name: shop
provider: podman
network: {subnet: 192.0.2.0/24}
nodes: {"n[1:4]": {}}
web: {shop: {nodes: [n1, n4]}}
caches: {sessions: {nodes: [n1, n2, n3]}}
pacemaker:
  nodes: [n1, n2, n3]
  fencing: {ipmi: {}}
  resources:
    store: {agent: "systemd:redis-server.service"}
  groups:
    site: {service: nginx}
    legacy: {service: apache2, nodes: [n2, n3]}
