name: shop
provider: podman
nodes:
  n[1:3]: {}
san:
  target: {node: n3}
  luns:
    files: {size: 1g, mount: {node: n1, directory: /srv/files}}
    inner: {size: 1g, mount: {node: n1, directory: /srv/files/inner}}
    twice: {size: 1g}
    sbd: {wwid: 3600a098038303053453f463045727a6b}
  iscsi_options: {node.session.auth.authmethod: None}
pacemaker:
  nodes: [n1, n2, n3]
  fencing: {sbd: {disks: [/dev/mapper/san-sbd]}, scsi: true, levels: [[scsi], [sbd]]}
  groups:
    a: {filesystem: {lun: files, directory: /srv/a}}
    b: {filesystem: {lun: twice, directory: /srv/b, type: btrfs}}
    c: {filesystem: {device: /dev/mapper/san-twice, directory: /srv/c}}
    d: {filesystem: {lun: file, directory: /srv/d}, clone: {}}
    e: {filesystem: {device: "nas:/export", directory: /srv/e, type: nfs}}
