---
- name: Create the administrator's account
  ansible.builtin.user:
    name: "{{ base_admin_user }}"
    groups: ["{{ lookup('cluster.core.platform', 'admin_group') }}"]
    append: true
    shell: /bin/bash
  when: not (__base_state.stdout | from_json).admin.exists

- name: Create the administrator's .ssh directory
  ansible.builtin.file:
    path: "{{ __base_admin.home }}/.ssh"
    state: directory
    owner: "{{ base_admin_user }}"
    group: "{{ __base_admin.group }}"
    mode: "0700"
  vars:
    __base_admin: "{{ (__base_state.stdout | from_json).admin }}"
  when: not __base_admin.ssh_ready

- name: Write host names, system settings, and the administrator's sudo rule and keys
  cluster.core.login_files:
    # The rule for the group sudo asks for a password, and can override the account's own rule.
    new_sudo_member: "{{ base_admin_user if __base_node.admin.exists and not __base_node.admin.sudo else '' }}"
    sudo_group: "{{ lookup('cluster.core.platform', 'admin_group') }}"
    files:
      - {path: /etc/hostname, content: "{{ __base_node.hostname }}\n"}
      - {path: /etc/hosts, content: "{{ __base_node.hosts }}"}
      - path: "{{ lookup('cluster.core.platform', 'hosts_template') }}" # if cloud-init writes /etc/hosts at boot
        content: "{{ __base_node.hosts_template }}"
        mode: "0644"
        state: "{{ 'present' if __base_node.hosts_template else 'kept' }}"
      - {path: /etc/timezone, content: "{{ base_timezone }}\n", state: "{{ 'present' if base_timezone else 'kept' }}"}
      - path: "{{ __base_node.locale_path }}"
        content: "LANG={{ base_locale }}\n"
        state: "{{ 'present' if base_locale else 'kept' }}"
      - path: /etc/sysctl.d/90-cluster.conf
        content: "{{ lookup('cluster.core.template', 'sysctl.conf.j2') }}"
        state: "{{ 'present' if base_sysctl else 'absent' }}"
      - path: /etc/sudoers.d/90-cluster
        content: "{{ base_admin_user }} ALL=(ALL:ALL) NOPASSWD: ALL\n"
        mode: "0440"
        validate: visudo -cqf %s
      - path: "{{ __base_node.admin.home }}/.ssh/authorized_keys"
        content: "{{ __base_node.authorized_keys }}"
        owner: "{{ base_admin_user }}"
        group: "{{ __base_node.admin.group }}"
        mode: "0600"
      # Services must be able to enter these directories. Earlier versions created them with the umask of the session.
      - {path: /etc/cluster, mode: "0755", state: kept}
      - {path: /etc/systemd/system/nftables.service.d, mode: "0755", state: kept}
      - {path: /run/cluster, mode: "0755", state: kept}
      - {path: /run/cluster/applied, mode: "0755", state: kept}
      - {path: /run/cluster/settings, mode: "0755", state: kept}
  vars:
    __base_node: "{{ __base_state.stdout | from_json }}"

- name: Apply hostname, kernel settings, timezone and locale to the running system
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'preparation.node') }}"
    arguments: ["{{ 'list' if ansible_check_mode else 'apply' }}", "{{ __base_request | to_json }}"]
    output_as_diff: true
  register: __base_apply
  when: (__base_state.stdout | from_json).live | length > 0
  changed_when: __base_apply.stdout | length > 0 # the program prints what it changed
