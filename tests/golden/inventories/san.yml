# The cluster's own iSCSI target, with LUNs for the metrics, a group of Pacemaker and sbd, and fencing by reservations.
name: shop
provider: podman
network: {subnet: 192.0.2.0/24}
networks: {storage: {subnet: 198.51.100.0/24}}
nodes:
  n[1:3]: {}
  t1:
    disks: {luns: {size: 4g}}
    mounts: {/var/lib/cluster-san: {disk: /dev/disk/by-id/lab-luns}}
san:
  target: {node: t1}
  luns:
    metrics: {size: 1g, mount: {node: n3, directory: /var/lib/prometheus, type: xfs}}
    web: {size: 1g}
    sbd: {size: 8m}
pacemaker:
  nodes: [n1, n2, n3]
  fencing: {sbd: {disks: [/dev/mapper/san-sbd], timeout: 20s}, scsi: true, levels: [[sbd], [scsi]]}
  groups:
    web: {filesystem: {lun: web, directory: /srv/web}, address: 192.0.2.100, service: nginx, ports: [80]}
monitoring: {nodes: [n3]}
