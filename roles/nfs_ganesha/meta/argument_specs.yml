---
argument_specs:
  main:
    short_description: Serve shares with NFS
    options:
      nfs_ganesha_address:
        type: str
        description: Address to listen on. It must be the node's glusterfs_address.
      nfs_ganesha_shares:
        type: list
        elements: str
        description: Names of the shares that clients can mount.
