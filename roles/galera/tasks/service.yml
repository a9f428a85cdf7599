---
- name: Mask sockets that would start the server
  cluster.core.masked_units:
    names: "{{ __galera_sockets }}"
  when: __galera_installed

- name: Start the server as a member of its group
  cluster.core.galera:
    name: "{{ galera_name }}"
    members: "{{ galera_nodes }}"
    lost_nodes: "{{ galera_lost }}"
    domain: "{{ omit if galera_site else galera_domain_id }}" # with two sites, nodes share a server ID, so GTIDs need no correction

# If the group has formed again after a crash of all nodes, the nodes may log writes in GTID domain 0 instead of the group's domain.
# This task must correct all running nodes before a later task restarts any node. Otherwise, the restarted node could keep sequence
# numbers that differ from those of the other nodes.
# With two sites, this task is skipped, because cluster-sites.service sets the domain.
- name: Switch the node back to the group's GTID domain
  ansible.builtin.command: timeout 120 python3 -I {{ __galera_numbering_program }} {{ galera_domain_id }}
  register: __galera_numbering_result
  changed_when: __galera_numbering_result.stdout | length > 0
  when: __galera_installed and not galera_site

- name: Apply settings that do not need a restart
  cluster.core.server_settings:
    settings: "{{ __galera_all_settings }}"
    my_cnf: "{{ galera_my_cnf }}"
    time_zone: "{{ galera_time_zone }}"
    config: "{{ __galera_settings_file }}"
    pending: "{{ __galera_pending_file }}"
    unit: mariadb
    client: [mariadb, --no-defaults, --skip-ssl]
  when: __galera_installed

- name: Restart MariaDB if it still uses an old configuration
  cluster.core.service_config:
    service: mariadb
    config: ["{{ galera_certificate }}"]
    restart_config:
      - "{{ __galera_config_file }}"
      - "{{ __galera_pending_file }}"
      - /etc/systemd/system/mariadb.service.d
      - /etc/systemd/system/cluster-galera-reform.service
      - /etc/systemd/system/cluster-galera-catch-up.service
      - /etc/systemd/system/cluster-galera-numbering.service
    healthy: "{{ __galera_healthy }}"
    timeout: 600
    roll_back: false # no rollback is needed, because cluster.core.settings_trial has already tested the new settings
    in_use: "{{ __galera_in_use }}"
    before_restart: "{{ lookup('cluster.core.template', 'hand-over.sh.j2') }}"
  when: __galera_installed
