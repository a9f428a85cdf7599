---
- name: Write the settings, the program and the unit
  cluster.core.managed_files:
    files: "{{ lookup('cluster.core.program', 'lvs.server', path=__lvs_server_program) + __lvs_server_files }}"

# A restart would remove the virtual IPs for a moment, so even a new unit file causes only a reload.
- name: Accept the directors' packets
  cluster.core.service_config:
    service: cluster-lvs-server
    config: ["{{ __lvs_server_settings }}", "{{ __lvs_server_unit }}"]
  register: __lvs_server_result

- name: Restore addresses, routes and settings that were removed by hand
  ansible.builtin.command:
    argv:
      - sh
      - -ec
      - >-
        missing=$({{ __lvs_server_run }} missing); [ -n "$missing" ] || exit 0; echo "$missing";
        {{ '' if ansible_check_mode else 'systemctl reload cluster-lvs-server' }}
  check_mode: false
  register: __lvs_server_repair
  changed_when: __lvs_server_repair.stdout | length > 0 # the command prints what it restores
  when: __lvs_server_result is not changed
