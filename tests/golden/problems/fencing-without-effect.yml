name: rack
provider: existing
network: {subnet: 192.0.2.0/24}
system: {release: trixie}
nodes:
  n[1:3]: {address: 192.0.2.11}
pacemaker:
  nodes: [n1, n2, n3]
  fencing:
    agents:
      ping: {agent: fence_heuristics_ping, nodes: [n1, n2, n3], options: {ping_targets: 192.0.2.1}}
      kdump: {agent: fence_kdump, nodes: [n3]}
      host: {agent: fence_virsh, nodes: [n1]}
    levels: [[kdump], [host], [ping]]
