# A web server whose files DRBD replicates between two nodes. Pacemaker runs it on the node that has the current copy.
# Run `cluster up`, then try `cluster switchover web` and `cluster drill pacemaker/web/node-killed`.
name: {name}
provider: podman # for your own machines: `existing`, with each node's address and its management controller

network:
  subnet: "{net}.0/24"

# Without KVM, the firewall makes nodes with their own kernel run in QEMU's slow emulation.
nodes:
  n[1:2]: {kernel: own, disks: {data: {size: 1g}}} # DRBD is part of the kernel
  q1: {}

backup: {nodes: [q1]} # the files on DRBD

system:
  packages: [nginx-light]

pacemaker:
  nodes: [n1, n2]
  quorum_device: q1 # or a third member
  token: 10s # for slow lab nodes; remove it on your own machines
  fencing:
    ipmi: {} # the lab emulates a management controller for each member
  drbd:
    data:
      nodes: [n1, n2]
      disk: /dev/disk/by-id/lab-data # must be empty; `cluster plan` shows each disk that would be formatted
  groups:
    web:
      filesystem: {drbd: data, directory: /var/www/html}
      address: "{net}.100"
      service: nginx
      ports: [80]

slo: {outage: 90s, failed_requests: 100} # for drills; the group is down until its node is fenced
