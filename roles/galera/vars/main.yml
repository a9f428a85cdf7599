---
# Whether the packages are installed. This can be false only in check mode, before the first real run.
__galera_installed: "{{ not ansible_check_mode or __galera_packages_result['missing'] | length == 0 }}"

__galera_config_file: /etc/mysql/mariadb.conf.d/90-cluster.cnf
__galera_members_file: /etc/mysql/mariadb.conf.d/90-members.cnf
__galera_other_nodes_file: /etc/cluster/galera-other-nodes.env
__galera_settings_file: /etc/mysql/mariadb.conf.d/91-settings.cnf
__galera_check_config: sh -c 'mariadbd --defaults-file="$0" --user=mysql --help --verbose >/dev/null' %s
__galera_pending_file: /var/lib/cluster/mariadb-settings
__galera_state_program: /usr/local/lib/cluster/galera-look
__galera_reform_program: /usr/local/lib/cluster/galera-reform
__galera_catch_up_program: /usr/local/lib/cluster/galera-catch-up
__galera_numbering_program: /usr/local/lib/cluster/galera-numbering
__galera_second_group_program: /usr/local/lib/cluster/galera-second-group
__galera_state_transfer_file: /usr/local/lib/cluster/galera-state-transfer.bash

# Files that the role `sites` writes. This role removes them if the database does not have two sites.
__galera_unused_site_files:
  - {path: /etc/mysql/mariadb.conf.d/93-site.cnf, state: absent}
  - {path: /run/cluster-sites/permit, state: absent}

# With socket activation, any client connection would start the server, so these units are masked.
__galera_sockets: [mariadb.socket, mariadb-extra.socket]

# Succeeds if wsrep_local_state is 4 (Synced). A node is not synced while it sends its data to a joining node.
__galera_healthy: >-
  mariadb --no-defaults --skip-ssl -BNe "SHOW STATUS LIKE 'wsrep_local_state'" | grep -qw 4

# Succeeds if another member is connected. This matters before a restart: the only running member would find no group to rejoin.
__galera_has_other_members: >-
  mariadb --no-defaults --skip-ssl -BNe "SHOW STATUS LIKE 'wsrep_cluster_size'" | grep -qvw 1

# This command decides the restart order, so that the node that clients write to is restarted last. The command watches the node for
# one second, and prints a score. The score is 2 if a client wrote to this node in that second, and 1 otherwise. The command succeeds
# if a client wrote to the node or is connected to it. Among such nodes, a higher score means a later restart.
__galera_in_use: >-
  mariadb --no-defaults --skip-ssl -BNe "
  SELECT COUNT(*) FROM information_schema.processlist WHERE user IN
  ('{{ ([''] + galera_accounts | map(attribute='name') | list) | join("','") }}');
  {{ __galera_commits }}; DO SLEEP(1); {{ __galera_commits }}"
  | awk '{ counts[NR] = $NF } END { writes = counts[3] > counts[2]; print 1 + writes; exit !(counts[1] || writes) }'

__galera_commits: SHOW STATUS LIKE 'wsrep_local_commits'

# If the link between two members stalls for peer_timeout, other members start to relay the messages between the two. If a member
# stays silent for suspect_timeout, the group splits. suspect_timeout must be longer than peer_timeout, so that relaying can prevent
# the split. The role `garbd` has the same timeouts.
__galera_provider_options:
  - gmcast.listen_addr=ssl://{{ galera_address }}:4567
  - ist.recv_addr={{ galera_address }}:4568
  - socket.ssl=yes
  - socket.ssl_cert={{ galera_certificate }}/cert.pem
  - socket.ssl_key={{ galera_certificate }}/key.pem
  - socket.ssl_ca={{ galera_authority }}
  - evs.keepalive_period=PT0.5S
  - evs.inactive_check_period=PT0.5S
  - evs.join_retrans_period=PT0.25S
  - gmcast.peer_timeout=PT2S
  - evs.suspect_timeout=PT3S
  - evs.inactive_timeout=PT5S
  - evs.install_timeout=PT4S

# Patterns of files in the data directory that survive a full state transfer from another node (option cpat of
# wsrep_sst_mariabackup).
__galera_kept_files:
  - '.*\.pem$'
  - '.*galera\.cache$'
  - '.*sst_in_progress$'
  - '.*\.sst$'
  - '.*gvwstate\.dat$'
  - '.*grastate\.dat$'
  - '.*\.err$'
  - '.*\.log$'
  - '.*RPM_UPGRADE_MARKER$'
  - '.*RPM_UPGRADE_HISTORY$'
  - '.*/cluster-aside$'
  - '.*/lost.found$'

__galera_in_container: >-
  {{ ansible_facts['virtualization_role'] == 'guest'
     and ansible_facts['virtualization_type']
     in ['podman', 'docker', 'container', 'containerd', 'lxc', 'systemd-nspawn'] }}

# galera_settings takes precedence over the default size of the buffer pool. With STRICT_REPLICATION, the server refuses to create
# tables that do not use InnoDB, because their rows would reach no other node. REQUIRED_PRIMARY_KEY is not set: Galera does replicate
# tables without a primary key, and applications such as MediaWiki have some.
__galera_all_settings: >-
  {{ {'innodb_buffer_pool_size': '128M' if __galera_in_container
     else '%dM' % ((__galera_memory_mb.stdout | default('1024', true) | int) * galera_memory_percent // 100)}
     | combine(galera_settings, {'wsrep_mode': 'STRICT_REPLICATION'}) }}

__galera_former_accounts: >-
  {{ query('cluster.core.former_accounts', galera_name_in_secrets, listed=galera_accounts)
     if galera_name_in_secrets else [] }}
