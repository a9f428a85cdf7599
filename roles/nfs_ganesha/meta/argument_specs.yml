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
      nfs_ganesha_security:
        type: dict
        description: The shares that need a Kerberos ticket, each with its weakest protection (krb5, krb5i or krb5p).
      nfs_ganesha_realm:
        type: str
        description: Kerberos realm. Its users get the rights of the node's accounts with the same names.
      nfs_ganesha_keytab_secret:
        type: str
        description: Name of the secret with the server's keytab file, in base64.
