shares:
  - {rename: {shares.uploads: files}, set: {shares.files.mount.path: /srv/files}, asks: shares.uploads, undo: true}
  - {set: {shares.uploads.mount.path: /srv/files}, asks: shares.uploads.mount.path, undo: true}
  - {set: {shares.uploads.nodes: [n1, n2, n3]}, remove: [shares.uploads.arbiter], refuses: another number of replicas}
  - {set: {shares.uploads.mount.path: /var/lib/systemd}, refuses: has files that the share would hide, live: true}
