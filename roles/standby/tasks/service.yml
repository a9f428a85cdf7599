---
- name: Copy each database
  ansible.builtin.command:
    argv: [python3, -IB, "{{ __standby_program }}", copy, "{{ item['name'] }}"]
    creates: "{{ __standby_home }}/{{ item['name'] }}/data/mysql"
  loop: "{{ standby_databases }}"
  loop_control:
    label: "{{ item['name'] }}"

- name: Run a server for each copy
  cluster.core.service_config:
    service: mariadb@{{ item['name'] }}
    restart_config:
      - "{{ __standby_configs }}/{{ item['name'] }}.cnf"
      - "{{ __standby_units }}/mariadb@{{ item['name'] }}.service.d"
    reload: false
    healthy: mariadb --no-defaults --skip-ssl --socket=/run/mysqld/{{ item['name'] }}.sock -e 'DO 1'
    timeout: 600
    roll_back: false
  loop: "{{ standby_databases }}"
  loop_control:
    label: "{{ item['name'] }}"

- name: Run the service that controls replication
  cluster.core.service_config:
    service: cluster-standby@{{ item['name'] }}
    restart_config: ["{{ __standby_settings }}", "{{ __standby_program }}", "{{ __standby_units }}/cluster-standby@.service"]
    reload: false
    healthy: python3 -IB {{ __standby_program }} healthy {{ item['name'] }}
    timeout: 120
  loop: "{{ standby_databases }}"
  loop_control:
    label: "{{ item['name'] }}"

- name: Stop copies of databases that are no longer listed
  ansible.builtin.command:
    argv: [python3, -IB, "{{ __standby_program }}", end_others]
  register: __standby_stopped_copies
  changed_when: "'[]' not in __standby_stopped_copies.stdout" # the program prints the units that it stopped
