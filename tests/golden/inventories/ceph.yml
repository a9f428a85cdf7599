name: store
provider: existing
network: {subnet: 10.0.0.0/24}
networks: {storage: {subnet: 10.0.3.0/24}}
system: {release: trixie}
nodes:
  c[1:3]: {address: 10.0.0.31, addresses: {storage: 10.0.3.31}, osd_disks: ["/dev/disk/by-path/pci-0000:00:1f.2-ata-2"]}
  c1: {site: north}
  c2: {site: south}
  c3: {site: west, drained: true}
  web: {address: 10.0.0.21, addresses: {storage: 10.0.3.21}}
load_balancers:
  edge: {nodes: [c1, c2], virtual_ips: [{address: 10.0.0.100}]}
ceph:
  monitors: ["c[1:3]"]
  osds: ["c[1:3]"]
  images:
    data: {size: 10g, mount: {node: web, path: /srv/data, type: xfs, units: [shop]}}
  s3: {nodes: [c1, c2], through: edge, accounts: {shop: {buckets: [pictures]}}}
  settings: {osd: {osd_memory_target: 8G}}
shares:
  uploads: {engine: cephfs, mount: {path: /srv/uploads, nodes: [web]}}
monitoring: {nodes: [web], receivers: none}
