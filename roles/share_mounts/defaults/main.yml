---
# Shares to mount, for example [{name: uploads, path: /srv/uploads, servers: [10.0.0.31]}].
share_mounts_list: []
# The directory of the certificate and the file of the CA for connections to port 24007. Empty for no TLS.
share_mounts_management_tls: []
