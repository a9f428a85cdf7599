name: rack
provider: existing
network: {subnet: 192.0.2.0/24}
system: {release: trixie}
nodes:
  n1:
    address: 192.0.2.11
    osd_disks: [/dev/disk/by-id/wwn-0x5000c500a1b2c3d1, /dev/vg0/data]
  n2:
    address: 192.0.2.12
    osd_disks: [/dev/disk/by-id/scsi-35000c500a1b2c3d1]
  n3:
    address: 192.0.2.13
    osd_disks: [/dev/vg0/data, /dev/disk/by-id/wwn-0x5000c500a1b2c3d3-part2]
  app:
    address: 192.0.2.14
    mounts:
      /srv/a: {disk: /dev/disk/by-id/wwn-0x600a098038303051}
      /srv/b: {disk: /dev/disk/by-id/wwn-0x600a098038303052-part1}
      /srv/c: {disk: /dev/disk/by-id/wwn-0x5000c500a1b2c3d3-part1}
ceph: {monitors: [n1, n2, n3], osds: [n1, n2, n3]}
pacemaker:
  nodes: [n1, n2, n3]
  fencing:
    sbd: {disks: [/dev/mapper/3600a098038303051]}
  drbd:
    data: {nodes: [n1, n2], disk: /dev/vg0/data}
  groups:
    data: {filesystem: {drbd: data, directory: /srv/data}}
    web: {filesystem: {device: /dev/disk/by-id/dm-uuid-mpath-3600a098038303052, directory: /srv/web}}
    mail: {filesystem: {device: /dev/disk/by-label/mail, directory: /srv/mail}}
    news: {filesystem: {device: /dev/disk/by-label/mail, directory: /srv/news}}
