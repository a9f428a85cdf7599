name: rack
provider: podman
lab: {release: trixie}
nodes: {n1: {}, n2: {}, n3: {}}
pacemaker:
  nodes: [n1, n2, n3]
  fencing:
    redfish: {}
    agents: {host: {agent: fence_virsh, nodes: [n1], options: {ip: 192.0.2.5}}}
    sbd: {disks: [/dev/sdb, /dev/disk/by-id/lab-sbd]}
    levels: [[host, sbd]]
