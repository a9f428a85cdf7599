# Two DRBD resources on a storage network, with a third member that has no copy, backups and alerts.
name: shop
provider: podman
network: {subnet: 192.0.2.0/24}
networks: {storage: {subnet: 198.51.100.0/24}}
nodes:
  n[1:2]: {disks: {web: {size: 1g}, mail: {size: 1g}}}
  n3: {}
pacemaker:
  nodes: [n1, n2, n3]
  fencing: {ipmi: {}}
  drbd:
    web: {nodes: [n1, n2], disk: /dev/disk/by-id/lab-web}
    mail: {nodes: [n1, n2], disk: /dev/disk/by-id/lab-mail, minor: 1, options: {disk: {c-max-rate: 500M}}}
  groups:
    web: {filesystem: {drbd: web, directory: /srv/web}, address: 192.0.2.100, service: nginx, ports: [80]}
    mail: {filesystem: {drbd: mail, directory: /srv/mail, type: xfs}}
backup:
  nodes: [n3]
  files:
    pages: {nodes: [n1, n2], paths: [/srv/web/*]}
monitoring: {nodes: [n3]}
