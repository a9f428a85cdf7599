---
ceph_ports: [7100, 7399]
ceph_daemons: []
ceph_disks: []
ceph_gateway: ""
ceph_certificate: /etc/cluster/certificates/ceph
ceph_layout: {}
ceph_is_client: false
ceph_images: []
ceph_is_drained: false
ceph_metrics_seconds: 0
