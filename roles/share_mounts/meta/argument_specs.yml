---
argument_specs:
  main:
    short_description: Mount GlusterFS shares
    options:
      share_mounts_management_tls:
        type: list
        elements: str
        description: The directory of the certificate and the file of the CA for connections to port 24007. Empty for no TLS.
      share_mounts_list:
        type: list
        elements: dict
        description: Shares to mount. If you remove a share from the list, the role unmounts it.
        options:
          name:
            type: str
            required: true
            description: Name of the share.
          path:
            type: path
            required: true
            description: Mount point. The directory must be empty or must not exist.
          servers:
            type: list
            elements: str
            required: true
            description: Addresses of the GlusterFS nodes that store a brick of the share.
          client:
            type: str
            choices: [glusterfs, ceph, fuse.ceph]
            description: Type of the mount. Without it, that of GlusterFS.
          user:
            type: str
            description: The node's name as a client of Ceph.
          private:
            type: bool
            description: Whether only root can enter the missing parent directories of `path`, which the mount creates.
