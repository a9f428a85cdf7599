# A node that mounts a LUN over two paths. The target keeps the LUN on a disk of its own.
# Services: san mounts ipsec
# Software: user-mode-linux, without the firewall
# Heavy: nodes with their own kernel
name: c-san
provider: podman
network: {subnet: 10.89.24.0/25}
networks: {storage: {subnet: 10.89.24.128/25}}
firewall: {enabled: false}

nodes:
  n1: {kernel: own}
  t1:
    kernel: own
    disks: {luns: {size: 512m}}
    mounts: {/var/lib/cluster-san: {disk: /dev/disk/by-id/lab-luns}}
  m1: {}

san:
  target: {node: t1}
  luns:
    files: {size: 128m, mount: {node: n1, directory: /srv/files}}

monitoring: {nodes: [m1], interval: 15s}
