---
# Whether MySQL is installed. This is false only in check mode, before the first real run.
__group_replication_installed: "{{ not ansible_check_mode or __group_replication_packages_result['missing'] | length == 0 }}"

# MySQL reads the files of this directory in the order of their names. The prefix zz- puts these files after mysqld.cnf.
__group_replication_config_file: /etc/mysql/mysql.conf.d/zz-cluster.cnf
__group_replication_settings_file: /etc/mysql/mysql.conf.d/zz-settings.cnf
__group_replication_seeds_file: /etc/mysql/mysql.conf.d/zz-seeds.cnf
__group_replication_pending_file: /var/lib/cluster/mysql-settings
__group_replication_drop_in: /etc/systemd/system/mysql.service.d/50-cluster.conf
# MySQL needs the root and the intermediate certificates in one file. The command below creates that file.
__group_replication_ca_bundle: /run/mysqld/authorities.pem
__group_replication_write_ca_bundle: >-
  cat {{ group_replication_authority }} {{ group_replication_certificate }}/cert.pem >{{ __group_replication_ca_bundle }}
__group_replication_join_program: /usr/local/lib/cluster/group-member
__group_replication_old_join_program: /usr/local/lib/cluster/group-join # from earlier versions; the role removes it
__group_replication_join_service: cluster-group-join
__group_replication_join_unit: "/etc/systemd/system/{{ __group_replication_join_service }}.service"

__group_replication_seeds: >-
  {{ group_replication_members | map('regex_replace', '$', ':' ~ group_replication_port) | join(',') }}

__group_replication_member_state: >-
  mysql --no-defaults -BNe "SELECT member_state, member_role FROM performance_schema.replication_group_members
  WHERE member_id = @@server_uuid"

# Succeeds if the server is an online member of its group.
__group_replication_healthy: "{{ __group_replication_member_state }} | grep -qw ONLINE"
__group_replication_is_primary: "{{ __group_replication_member_state }} | grep -qw PRIMARY"

__group_replication_in_container: >-
  {{ ansible_facts['virtualization_role'] == 'guest'
     and ansible_facts['virtualization_type']
     in ['podman', 'docker', 'container', 'containerd', 'lxc', 'systemd-nspawn'] }}

# group_replication_settings takes precedence over the default size of the buffer pool.
__group_replication_all_settings: >-
  {{ {'innodb_buffer_pool_size': '128M' if __group_replication_in_container
     else '%dM' % ((__group_replication_memory.stdout | default('1024', true) | int)
                   * group_replication_memory_percent // 100)}
     | combine(group_replication_settings) }}

__group_replication_former_accounts: >-
  {{ query('cluster.core.former_accounts', group_replication_name_in_secrets, listed=group_replication_accounts)
     if group_replication_name_in_secrets else [] }}
