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
        description: Maps each share that requires a Kerberos ticket to its minimum security flavor (krb5, krb5i or krb5p).
      nfs_ganesha_realm:
        type: str
        description: Kerberos realm. Each user of the realm gets the permissions of the local account that has the same name.
      nfs_ganesha_keytab_secret:
        type: str
        description: Name of the secret with the server's keytab file, in base64.
