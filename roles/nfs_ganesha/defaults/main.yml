---
nfs_ganesha_address: "{{ ansible_facts['default_ipv4']['address'] }}"
# Names of the shares that clients can mount.
nfs_ganesha_shares: []
# Maps each share that requires a Kerberos ticket to its minimum security flavor: krb5, krb5i or krb5p.
nfs_ganesha_security: {}
nfs_ganesha_realm: ""
nfs_ganesha_keytab_secret: ""
