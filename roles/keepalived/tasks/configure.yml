---
- name: Check that each configured node address is on an interface of this node
  ansible.builtin.assert:
    that: __keepalived_missing_addresses | length == 0
    fail_msg: >-
      no interface of this node has the address {{ __keepalived_missing_addresses | join(', ') }}.
      Correct the address in the topology, or set the interface (`vrrp.interface`)
    quiet: true

- name: Create the user that runs the scripts
  ansible.builtin.user:
    name: "{{ __keepalived_user }}"
    system: true
    create_home: false
    shell: /usr/sbin/nologin

- name: Write the scripts and the drop-ins
  cluster.core.managed_files:
    files: "{{ __keepalived_helper_files }}"

- name: Write the configuration
  cluster.core.managed_files:
    files:
      - path: /etc/keepalived/keepalived.conf
        content: "{{ lookup('cluster.core.template', 'keepalived.conf.j2') }}"
        validate: "{{ __keepalived_library }}/check-config %s"
  register: __keepalived_config_result
