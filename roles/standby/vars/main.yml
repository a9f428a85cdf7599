---
# The server that the package sets up, and the sockets that would start it.
__standby_masked_units: [mariadb.service, mariadb.socket, mariadb-extra.socket]

__standby_home: /var/lib/cluster-standby
__standby_settings: /etc/cluster/standby.json
__standby_program: /usr/local/lib/cluster/standby
__standby_units: /etc/systemd/system
__standby_configs: /etc/mysql/standby
__standby_user: cluster_replication # database account for replication

__standby_in_container: >-
  {{ ansible_facts['virtualization_role'] == 'guest'
     and ansible_facts['virtualization_type']
     in ['podman', 'docker', 'container', 'containerd', 'lxc', 'systemd-nspawn'] }}
__standby_buffer_pool_size: >-
  {{ '64M' if __standby_in_container
     else '%dM' % ((__standby_memory.stdout | default('1024', true) | int) * standby_memory_percent // 100) }}
