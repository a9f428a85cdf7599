---
# Without preemption, the restart below would move the addresses, so they move before it.
- name: Prepare to hand over addresses
  ansible.builtin.command:
    argv: "{{ [__keepalived_library ~ '/hand-over', 'keep' if keepalived_preempt else 'move'] + __keepalived_leaving }}"
  register: __keepalived_held
  changed_when: false # it leaves nothing behind
  when: __keepalived_leaving | length > 0

- name: Run keepalived with this configuration
  cluster.core.service_config:
    service: keepalived
    config: "{{ ['/etc/keepalived/keepalived.conf', __keepalived_drop_in] + __keepalived_service_drop_ins }}"
    restart_config: "{{ __keepalived_restart_config }}"
    restart_existing: false
    start_last: true # a new node would claim the virtual IPs while their holder does not know it yet
    check: "{{ __keepalived_check }}"
    healthy: "{{ __keepalived_healthy }}"
    helpers: ["{{ __keepalived_library }}"]
    in_use: "{{ __keepalived_in_use }}"

- name: Hand over addresses when their open requests are answered
  ansible.builtin.command:
    argv: "{{ [__keepalived_library ~ '/hand-over', 'move'] + __keepalived_leaving }}"
  changed_when: false # the reload that causes the move is the change
  when: keepalived_preempt and __keepalived_held['stdout'] | default('') | length > 0
