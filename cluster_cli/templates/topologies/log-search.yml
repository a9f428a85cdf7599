# The logs of all nodes, with an index in OpenSearch. The lab fetches OpenSearch with micromamba.
# Run `cluster up`, then try `cluster logs --word started --count` and `cluster drill logs/index/node-killed`.
name: {name}
provider: podman # for your own machines: `existing`, with each node's address, and `source` and `checksum` in `search`

lab: {release: trixie}

network:
  subnet: "{net}.0/24"

nodes:
  app1: {} # stands for your other nodes
  logs1: {}
  search1: {}

logs:
  nodes: [logs1] # receives the logs, and keeps them in files
  keep: 30d
  search:
    nodes: [search1] # or three; in a lab, each of them then gets its own kernel
    keep: 14d
    memory: 512m # suits a lab

backup: {nodes: [app1]} # keeps copies of the logs; the index is filled again from these
