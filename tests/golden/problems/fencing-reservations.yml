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
      disks: {agent: fence_scsi, nodes: [n1, n2, n3]}
  drbd:
    data: {nodes: [n1, n2], disk: /dev/vg0/data}
  groups:
    data: {filesystem: {drbd: data, directory: /srv/data}}
