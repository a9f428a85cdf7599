# Two nodes use LUNs of an iSCSI target over two paths. One LUN belongs to n1, and one moves with a group of Pacemaker.
# Run `cluster up`, then try `cluster status` and `cluster drill san/n1/path-cut`.
name: {name}
provider: podman # for your own machines: `existing`, with each node's addresses

network:
  subnet: "{net}.0/25"

networks:
  storage: {subnet: "{net}.128/25"} # the other path

# Without KVM, the firewall makes nodes with their own kernel run in QEMU's slow emulation.
nodes: # they get their own kernel, because iSCSI is part of it
  n[1:2]: {}
  t1:
    disks: {luns: {size: 2g}}
    mounts: {/var/lib/cluster-san: {disk: /dev/disk/by-id/lab-luns}} # optional: a disk for the files of the LUNs
  q1: {}

backup: {nodes: [q1]} # the files on the LUNs

system:
  packages: [nginx-light]

san:
  target: {node: t1} # or `array`, for one that exists
  luns:
    files: {size: 512m, mount: {node: n1, directory: /srv/files}}
    web: {size: 512m}
    sbd: {size: 8m}

pacemaker:
  nodes: [n1, n2]
  quorum_device: q1 # or a third member
  token: 10s # for slow lab nodes; remove it on your own machines
  fencing:
    sbd: {disks: [/dev/mapper/san-sbd], timeout: 45s}
    scsi: true
    levels: [[sbd], [scsi]]
  groups:
    web:
      filesystem: {lun: web, directory: /var/www/html}
      address: "{net}.100"
      service: nginx
      ports: [80]

slo: {outage: 3m, failed_requests: 100} # for drills; the other node waits for twice the `timeout` of sbd
