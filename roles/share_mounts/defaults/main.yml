---
# Shares to mount, for example [{name: uploads, path: /srv/uploads, servers: [10.0.0.31]}].
share_mounts_list: []
