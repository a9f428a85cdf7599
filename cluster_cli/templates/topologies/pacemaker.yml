# A web server that Pacemaker keeps running on one of three nodes, at one address.
# Run `cluster up`, then try `cluster switchover web` and `cluster drill pacemaker/web/node-killed`.
name: {name}
provider: podman # for your own machines: `existing`, with each node's address and its management controller

lab: {release: trixie}

network:
  subnet: "{net}.0/24"

nodes:
  n[1:3]: {}

system:
  packages: [nginx-light]

pacemaker:
  nodes: [n1, n2, n3] # or two, with `quorum_device: NODE`
  fencing:
    ipmi: {} # the lab emulates a management controller for each member
  groups:
    web:
      address: "{net}.100"
      service: nginx # any systemd unit
      ports: [80]
      # filesystem: {device: /dev/disk/by-label/web, directory: /srv/web} # a disk that the nodes share

slo: {outage: 30s, failed_requests: 100} # for drills; the group is down from a fault until its node is fenced
