name: shop
provider: podman
network: {subnet: 192.0.2.0/24}
nodes: {n1: {address: 192.0.2.11}, n2: {}, n3: {}}
pacemaker:
  nodes: [n1, n2]
  links: [cluster, storage, cluster]
  properties: {stonith-enabled: false, no-quorum-policy: ignore}
  resources:
    shared: {agent: "ocf:heartbeat:Dummy", clone: {}}
    site-address: {agent: "ocf:heartbeat:Dummy", operations: [{name: monitor}, {name: monitor, interval: 10s}]}
  groups:
    empty: {nodes: [n3]}
    site: {address: 192.0.2.11, service: nginx, resources: [shared, shard], filesystem: {directory: /srv/site}}
    twice: {address: 198.51.100.7, clone: {}}
  constraints:
    location: [{resource: sit, node: n3, score: 100}]
    order: [{first: shared, first_action: promote, then: site}]
