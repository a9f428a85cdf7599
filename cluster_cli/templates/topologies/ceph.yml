# Ceph on three nodes, with a shared directory and an S3 gateway. The node `app` uses them.
# Run `cluster up`, then try `cluster status` and `cluster drill ceph/disks/node-killed`.
name: {name}
provider: podman # for your own machines: `existing`, with each node's address

lab: {release: trixie}

network:
  subnet: "{net}.0/24"
# networks: {storage: {subnet: 10.0.1.0/24}} # a network for all traffic of Ceph; choose it before the first `up`

nodes:
  ceph[1:3]:
    disks: {a: {size: 4g}} # only in a lab
    osd_disks: [/dev/disk/by-id/lab-a] # must be empty; `cluster plan` shows each disk that would be formatted
  app: {}
  bak1: {}

backup: {nodes: [bak1]} # the share and the bucket

time:
  servers: [ceph1, ceph2] # monitors need clocks that agree

load_balancers:
  edge:
    nodes: [ceph1, ceph2]
    virtual_ips:
      - address: "{net}.100" # S3 at port 9000

ceph:
  monitors: ["ceph[1:3]"]
  managers: [ceph1, ceph2]
  osds: ["ceph[1:3]"]
  metadata_servers: [ceph1, ceph3]
  s3:
    nodes: [ceph1, ceph3]
    through: edge
    accounts:
      shop: {buckets: [pictures]} # its keys are in `cluster secrets list`
  # images: # in a lab, a node that maps an image becomes a virtual machine
  #   data: {size: 1g, mount: {node: app, path: /srv/data}}

shares:
  uploads:
    engine: cephfs
    mount: {path: /srv/uploads, nodes: [app]}

slo: {outage: 45s, failed_requests: 100} # for drills; Ceph waits for `failure_timeout`
