# Ceph on three nodes, with a share and the S3 gateway.
# Services: ceph
# Software: files as disks
# Needs: podman
name: c-ceph
provider: podman
lab: {release: trixie}
network: {subnet: 10.89.182.0/24}

nodes:
  n[1:3]:
    disks: {a: {size: 2g}}
    osd_disks: [/dev/disk/by-id/lab-a]
  n4: {}

load_balancers:
  edge:
    nodes: [n4]

ceph:
  monitors: ["n[1:3]"]
  managers: [n1, n2]
  osds: ["n[1:3]"]
  metadata_servers: [n1, n2]
  s3:
    nodes: [n1, n3]
    through: edge
    accounts: {shop: {buckets: [pictures]}, leaver: {buckets: [drafts]}}

shares:
  files: {engine: cephfs, mount: {path: /srv/files, nodes: [n4]}}

monitoring: {nodes: [n4], interval: 5s}
