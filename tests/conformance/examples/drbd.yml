# A group of Pacemaker whose files are on DRBD.
# Services: pacemaker
# Software: user-mode-linux, without the firewall
# Heavy: nodes with their own kernel
name: c-drbd
provider: podman
network: {subnet: 10.89.23.0/24, trusted: true}
firewall: {enabled: false}

nodes:
  n[1:2]: {kernel: own, disks: {data: {size: 128m}}}
  q1: {}

system: {packages: [nginx-light]}

pacemaker:
  nodes: [n1, n2]
  quorum_device: q1
  fencing: {ipmi: {}}
  drbd:
    web: {nodes: [n1, n2], disk: /dev/disk/by-id/lab-data}
  groups:
    web:
      filesystem: {drbd: web, directory: /var/www/html}
      address: 10.89.23.100
      service: nginx
      ports: [80]

backup: {nodes: [q1]}
