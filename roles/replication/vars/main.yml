---
# Whether the packages are installed. This is false only in check mode on a node where the role has never run.
__replication_installed: "{{ not ansible_check_mode or __replication_packages_result['missing'] | length == 0 }}"

# Values that differ between the engines. Each engine also has its own templates.
__replication_engines:
  mariadb:
    unit: mariadb
    section: mariadbd
    client: [mariadb, --no-defaults, --skip-ssl]
    folder: /etc/mysql/mariadb.conf.d
    files: [90-cluster.cnf, 91-settings.cnf]
    check: sh -c 'mariadbd --defaults-file="$0" --user=mysql --help --verbose >/dev/null' %s
    sockets: [mariadb.socket, mariadb-extra.socket]
    apparmor: []
  mysql:
    unit: mysql
    section: mysqld
    client: [mysql, --no-defaults]
    # MySQL reads the files of this directory in the order of their names. The prefix zz- sorts both files after mysqld.cnf.
    folder: /etc/mysql/mysql.conf.d
    files: [zz-cluster.cnf, zz-settings.cnf]
    check: mysqld --defaults-file=%s --user=mysql --validate-config
    sockets: []
    apparmor:
      - path: /etc/apparmor.d/local/usr.sbin.mysqld
        content: "{{ lookup('ansible.builtin.file', 'mysql/apparmor') }}\n"
__replication_engine: "{{ __replication_engines[replication_engine] }}"

__replication_config_file: "{{ __replication_engine.folder }}/{{ __replication_engine.files[0] }}"
__replication_settings_file: "{{ __replication_engine.folder }}/{{ __replication_engine.files[1] }}"
__replication_drop_in: "/etc/systemd/system/{{ __replication_engine.unit }}.service.d"
__replication_pending_file: "/var/lib/cluster/{{ __replication_engine.unit }}-settings"
__replication_program_settings: /etc/cluster/replication.json
__replication_user: cluster_replication

# The program that controls replication on this node. For example, it runs the steps of a switchover.
__replication_program: /usr/local/lib/cluster/replication

# MySQL needs the root and the intermediate certificates in one file. The command below creates that file.
__replication_authorities: /run/mysqld/authorities.pem
__replication_write_authorities: >-
  cat {{ replication_authority }} {{ replication_certificate }}/cert.pem >{{ __replication_authorities }}

# Succeeds if the server responds. A replica must also have applied the changes that it received, unless it is a delayed replica.
__replication_healthy: python3 {{ __replication_program }} healthy
__replication_is_primary: >-
  {{ __replication_engine.client | join(' ') }} -BNe 'SELECT @@read_only' | grep -qx 0
  {% if replication_site %}|| python3 {{ __replication_program }} look | grep -q 'site_primary.: true'{% endif %}

__replication_logins: >-
  {%- set found = [] -%}
  {%- for account in replication_accounts -%}
  {%- set _ = found.append(account | combine({
        'passwords': lookup('cluster.core.secret', account['secret'], valid=true)})) -%}
  {%- endfor -%}
  {{ found }}

__replication_in_container: >-
  {{ ansible_facts['virtualization_role'] == 'guest'
     and ansible_facts['virtualization_type']
     in ['podman', 'docker', 'container', 'containerd', 'lxc', 'systemd-nspawn'] }}

# replication_settings takes precedence over the default size of the buffer pool.
__replication_all_settings: >-
  {{ {'innodb_buffer_pool_size': '128M' if __replication_in_container
      else '%dM' % ((__replication_memory.stdout | default('1024', true) | int) * replication_memory_percent // 100)}
     | combine(replication_settings) }}

__replication_former_accounts: >-
  {{ query('cluster.core.former_accounts', replication_name_in_secrets, listed=replication_accounts)
     if replication_name_in_secrets else [] }}
