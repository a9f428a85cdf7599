---
# This task comes first, because outdated settings of cluster-vip-watch could keep keepalived in the state FAULT.
- name: Watch the service and the network
  cluster.core.service_config:
    service: cluster-vip-watch
    restart_config:
      - "{{ __keepalived_watch_unit }}"
      - "{{ __keepalived_watch_settings }}"
      - "{{ __keepalived_watch_program }}"
    canary: true
  when: keepalived_watch | length > 0

# An address must move only after its open requests have finished. With preemption, this task makes the node keep its addresses, and
# the last task in this file hands them over. Without preemption, this task hands them over at once. Otherwise the restart of
# keepalived in the next task would move them abruptly.
- name: Prepare to hand over addresses
  ansible.builtin.command:
    argv: "{{ [__keepalived_library ~ '/hand-over', 'keep' if keepalived_preempt else 'move'] + __keepalived_instances_to_move }}"
  register: __keepalived_held_instances
  changed_when: false # the script makes no lasting change
  when: __keepalived_instances_to_move | length > 0

- name: Run keepalived with this configuration
  cluster.core.service_config:
    service: keepalived
    config: "{{ ['/etc/keepalived/keepalived.conf', __keepalived_drop_in] + __keepalived_service_drop_ins }}"
    restart_config: "{{ __keepalived_restart_config }}"
    restart_existing: false
    start_last: true # otherwise a new node would claim the virtual IPs before their current holder lists it as a peer
    check: "{{ __keepalived_check }}"
    healthy: "{{ __keepalived_healthy }}"
    helpers: ["{{ __keepalived_library }}"]
    in_use: "{{ __keepalived_in_use }}"
  register: __keepalived_service_result

# This task is skipped with the default advertisement interval, because the election then takes at most 0.4 s.
- name: Wait until a node holds each address
  ansible.builtin.command:
    argv: [sh, -c, "{{ __keepalived_await_election }}"]
  changed_when: false # the command only waits
  when: __keepalived_service_result is changed and keepalived_advert_ms > 100

- name: Let open requests finish, then hand over the addresses
  ansible.builtin.command:
    argv: "{{ [__keepalived_library ~ '/hand-over', 'move'] + __keepalived_instances_to_move }}"
  changed_when: false # the reload above causes the move, and has already reported the change
  when: keepalived_preempt and __keepalived_held_instances['stdout'] | default('') | length > 0

# A keepalived that ran before has now removed its own virtual services, which can have the same addresses and ports.
- name: Restore the virtual services of LVS
  ansible.builtin.include_role:
    name: lvs
    tasks_from: repair
  when: keepalived_lvs and __keepalived_service_result is changed and not ansible_check_mode
