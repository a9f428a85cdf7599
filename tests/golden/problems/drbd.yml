name: shop
provider: podman
nodes:
  n[1:2]: {disks: {data: {size: 1g}}}
  n3: {}
  x1: {kernel: shared}
  b1: {}
pacemaker:
  nodes: [n1, n2, n3]
  fencing: {ipmi: {}}
  drbd:
    data: {nodes: [n1, n2], disk: /dev/disk/by-id/lab-data, disks: {n3: /dev/sdb}, options: {net: {protocol: A}}}
    logs: {nodes: [n1, x1], disk: /dev/disk/by-id/lab-data}
  groups:
    web: {filesystem: {drbd: data, directory: /srv/web, type: btrfs}, nodes: [n1, n3]}
    mail: {filesystem: {drbd: log, directory: /srv/mail}}
backup:
  nodes: [b1]
  files:
    web: {nodes: [n1], paths: [/srv/web, /etc/nginx]}
