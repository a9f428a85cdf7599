---
__glusterfs_settings: /etc/cluster/glusterfs.json
__glusterfs_config: /etc/glusterfs/glusterd.vol
__glusterfs_drop_in: /etc/systemd/system/glusterd.service.d/50-cluster.conf
__glusterfs_program: /usr/local/lib/cluster/glusterfs
__glusterfs_filter: /usr/local/lib/cluster/glusterfs-filter # see cluster_node/glusterfs/gate.py
__glusterfs_command: /usr/bin/python3 -IB {{ __glusterfs_program }}
# Prefix for commands that create directories, which other accounts must be able to enter.
__glusterfs_with_umask: /bin/sh -c 'umask 022 && exec "$@"' sh
__glusterfs_reporter: cluster-share-copies
__glusterfs_reporter_units: >-
  {{ lookup('cluster.core.template', 'reporter.conf.j2') | cluster.core.metrics_units(__glusterfs_reporter, glusterfs_metrics_seconds) }}
__glusterfs_reporter_program: /usr/local/lib/cluster/share-copies

__glusterfs_data: /var/lib/cluster-shares
# The port range of the bricks. It must match cluster_cli/topology/shares.py.
__glusterfs_ports: [49152, 49159]

# Options of all volumes.
__glusterfs_options:
  # Seconds for which clients wait for a node that has vanished without closing its connections. The default is 42.
  network.ping-timeout: '5'
  # Seconds for which a client that has vanished keeps its locks, which block the files that it was writing. The default is 42.
  # A connection gets these values when it is opened.
  server.tcp-user-timeout: '10'
  server.keepalive-time: '4'
  server.keepalive-count: '3'
  # Files can be changed only while a majority of the bricks is available.
  cluster.quorum-type: auto
  # Seconds between scans for files that need healing. The scans matter if GlusterFS did not notice that a brick is back.
  cluster.heal-timeout: '60'
  server.ssl: 'on'
  client.ssl: 'on'
  ssl.own-cert: "{{ glusterfs_certificate }}/cert.pem"
  ssl.private-key: "{{ glusterfs_certificate }}/key.pem"
  ssl.ca-list: "{{ glusterfs_authority }}"
  ssl.certificate-depth: '2'

# Additional options of a share with two sites.
__glusterfs_two_site_options:
  features.read-only: 'on'
  # With flush-behind, closing a file succeeds before its data has reached the bricks. That data would be lost when a site stops
  # accepting writes.
  performance.flush-behind: 'off'
  # Bricks do not become writable at the same instant. If this option were on, a new file might end up on just one brick: the
  # brick that became writable first.
  cluster.optimistic-change-log: 'off'
__glusterfs_one_site_options: {features.read-only: 'off', performance.flush-behind: 'on', cluster.optimistic-change-log: 'on'}

__glusterfs_volumes: >-
  {%- set found = [] -%}
  {%- for share in glusterfs_shares -%}
  {%-   set access = {'auth.allow': share['allowed_addresses'] | join(','), 'auth.ssl-allow': share['allowed_names'] | join(',')} -%}
  {%-   set site_options = __glusterfs_two_site_options if share['two_sites'] | default(false) else __glusterfs_one_site_options -%}
  {%-   set _ = found.append({'name': share['name'], 'folder': __glusterfs_data ~ '/' ~ share['name'], 'nodes': share['nodes'],
                              'arbiter': share['arbiter'], 'options': __glusterfs_options | combine(access, site_options)}) -%}
  {%- endfor -%}
  {{ found }}

# This systemd sandbox has to allow a lot. GlusterFS acts on behalf of all file owners, and for some tasks it mounts its own volumes.
__glusterfs_sandbox: |-
  CapabilityBoundingSet=CAP_SYS_ADMIN CAP_CHOWN CAP_DAC_OVERRIDE CAP_DAC_READ_SEARCH CAP_FOWNER CAP_FSETID
  CapabilityBoundingSet=CAP_KILL CAP_MKNOD CAP_NET_BIND_SERVICE CAP_SETGID CAP_SETUID CAP_SYS_NICE CAP_SYS_RESOURCE
  NoNewPrivileges=yes
  ProtectSystem=full
  ProtectHome=yes
  PrivateTmp=yes
  {{ 'AF_INET AF_INET6 AF_UNIX AF_NETLINK' | cluster.core.sandbox(without=[
     'MemoryDenyWriteExecute', 'RestrictSUIDSGID', 'RemoveIPC', 'SystemCallFilter', 'SystemCallErrorNumber']) }}
