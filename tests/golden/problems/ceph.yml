name: store
provider: podman
lab: {release: trixie}
networks: {storage: {subnet: 10.0.3.0/24, nodes: [c1, c2, c3]}}
nodes:
  c1: {disks: {a: {size: 1g}}, osd_disks: [/dev/disk/by-id/lab-a, /dev/disk/by-id/lab-a, /dev/disk/by-id/lab-b]}
  c2: {kernel: own, osd_disks: [/dev/sdb]}
  c3: {}
  web: {}
load_balancers:
  edge: {nodes: [web]}
ceph:
  monitors: [c1, c2]
  managers: [c1]
  osds: ["c[1:3]"]
  images:
    data: {size: 1g, mount: {node: c2, path: /etc/data}}
  s3: {nodes: [c1], through: edge, accounts: {cluster: {buckets: [pictures]}, shop: {buckets: [pictures]}}}
  settings: {global: {ms_cluster_mode: crc, osd_pool_default_min_size: 1}}
shares:
  uploads: {engine: cephfs, nodes: [c1], mount: {path: /srv/uploads, nodes: [web]}}
