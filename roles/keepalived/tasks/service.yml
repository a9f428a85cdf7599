---
# This comes first, because old settings could keep keepalived in the state FAULT.
- name: Watch the service and the network
  cluster.core.service_config:
    service: cluster-vip-watch
    restart_config:
      - "{{ __keepalived_watch_unit }}"
      - "{{ __keepalived_watch_settings }}"
      - "{{ __keepalived_watch_program }}"
    canary: true
  when: keepalived_watch | length > 0

# Without preemption, the restart below would move the addresses abruptly, so hand them over first.
- name: Prepare to hand over addresses
  ansible.builtin.command:
    argv: "{{ [__keepalived_library ~ '/hand-over', 'keep' if keepalived_preempt else 'move'] + __keepalived_leaving }}"
  register: __keepalived_held
  changed_when: false # the script makes no lasting change
  when: __keepalived_leaving | length > 0

- name: Run keepalived with this configuration
  cluster.core.service_config:
    service: keepalived
    config: "{{ ['/etc/keepalived/keepalived.conf', __keepalived_drop_in] + __keepalived_service_drop_ins }}"
    restart_config: "{{ __keepalived_restart_config }}"
    restart_existing: false
    start_last: true # otherwise a new node would claim the virtual IPs before their holder has it as a peer
    check: "{{ __keepalived_check }}"
    healthy: "{{ __keepalived_healthy }}"
    helpers: ["{{ __keepalived_library }}"]
    in_use: "{{ __keepalived_in_use }}"
  register: __keepalived_run

# With the default interval, the election takes at most 0.4 s, so there is no need to wait.
- name: Wait until a node holds each address
  ansible.builtin.command:
    argv: [sh, -c, "{{ __keepalived_await_election }}"]
  changed_when: false # it only waits
  when: __keepalived_run is changed and keepalived_advert_ms > 100

- name: Let open requests finish, then hand over the addresses
  ansible.builtin.command:
    argv: "{{ [__keepalived_library ~ '/hand-over', 'move'] + __keepalived_leaving }}"
  changed_when: false # the reload that causes the move is the change
  when: keepalived_preempt and __keepalived_held['stdout'] | default('') | length > 0
