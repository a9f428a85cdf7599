---
__nfs_ganesha_unit: cluster-nfs
__nfs_ganesha_folder: /etc/systemd/system
__nfs_ganesha_config: /etc/cluster/ganesha.conf
__nfs_ganesha_keytab: /etc/cluster/nfs.keytab
__nfs_ganesha_idmap: /etc/cluster/nfs-idmapd.conf
# For each value of nfs_ganesha_security, the security flavors that clients can choose from, strongest first.
__nfs_ganesha_flavors: {sys: sys, krb5: "krb5p, krb5i, krb5", krb5i: "krb5p, krb5i", krb5p: krb5p}

# The server must be restarted if one of these files changes.
__nfs_ganesha_read_at_start: >-
  {{ [__nfs_ganesha_config, __nfs_ganesha_folder ~ '/' ~ __nfs_ganesha_unit ~ '.service']
     + ([__nfs_ganesha_keytab, __nfs_ganesha_idmap] if nfs_ganesha_security else []) }}

__nfs_ganesha_files: >-
  {%- set found = [
        {'path': __nfs_ganesha_config, 'content': lookup('cluster.core.template', 'ganesha.conf.j2')},
        {'path': __nfs_ganesha_folder ~ '/' ~ __nfs_ganesha_unit ~ '.service',
         'content': lookup('cluster.core.template', 'cluster-nfs.service.j2')}] -%}
  {%- for unit in ['nfs-ganesha.service', 'nfs-ganesha-lock.service', 'rpcbind.service', 'rpcbind.socket', 'run-rpc_pipefs.mount'] -%}
  {%-   set _ = found.append({'path': __nfs_ganesha_folder ~ '/' ~ unit ~ '.d/50-cluster.conf',
                              'content': lookup('cluster.core.template', 'not-used.conf.j2')}) -%}
  {%- endfor -%}
  {%- if nfs_ganesha_security -%}
  {%-   set _ = found.extend([
          {'path': __nfs_ganesha_keytab, 'content': lookup('cluster.core.secret', nfs_ganesha_keytab_secret),
           'encoding': 'base64', 'mode': '0600', 'secret': true},
          {'path': __nfs_ganesha_idmap, 'content': lookup('cluster.core.template', 'idmapd.conf.j2')}]) -%}
  {%- else -%}
  {%-   set _ = found.extend([{'path': __nfs_ganesha_keytab, 'state': 'absent', 'secret': true},
                              {'path': __nfs_ganesha_idmap, 'state': 'absent'}]) -%}
  {%- endif -%}
  {{ found }}

# The server needs these capabilities, because it acts on behalf of all file owners.
__nfs_ganesha_sandbox: |-
  CapabilityBoundingSet=CAP_CHOWN CAP_DAC_OVERRIDE CAP_DAC_READ_SEARCH CAP_FOWNER CAP_FSETID CAP_SETGID CAP_SETUID CAP_SYS_RESOURCE
  NoNewPrivileges=yes
  ProtectSystem=strict
  ReadWritePaths=-/var/log/ganesha -/var/lib/nfs
  ProtectHome=yes
  PrivateTmp=yes
  PrivateDevices=yes
  {{ 'AF_INET AF_INET6 AF_UNIX AF_NETLINK' | cluster.core.sandbox(without=['MemoryDenyWriteExecute', 'RemoveIPC']) }}
