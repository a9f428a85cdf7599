pacemaker:
  - {set: {pacemaker.groups.web.address: 10.89.238.101}, asks: pacemaker.groups.web.address}
  - set: {pacemaker.groups.web.filesystem: {device: /dev/disk/by-label/web, directory: /var/www/html}}
    asks: pacemaker.groups.web.filesystem
  - {remove: [pacemaker.groups.web.service], asks: pacemaker.groups.web.service}
  - {remove: [pacemaker.constraints, pacemaker.resources], asks: pacemaker.resources.state, undo: true}
  - {remove: [pacemaker.constraints], rename: {pacemaker.groups.web: site}, asks: pacemaker.groups.web}
