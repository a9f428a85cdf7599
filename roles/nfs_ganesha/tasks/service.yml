---
- name: Run the NFS server
  cluster.core.service_config:
    service: "{{ __nfs_ganesha_unit }}"
    restart_config: "{{ __nfs_ganesha_read_at_start }}"
    helpers: ["{{ __nfs_ganesha_keytab }}", "{{ __nfs_ganesha_idmap }}"] # a rollback restores or deletes these files too
    reload: false
    healthy: timeout 1 bash -c '</dev/tcp/{{ nfs_ganesha_address }}/2049'
    # This command counts the connected clients, so that the node with the clients is restarted last.
    in_use: ss -Hnt state established 'sport = :2049' | wc -l
    timeout: 30
