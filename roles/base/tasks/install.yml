---
- name: Finish an interrupted package installation
  ansible.builtin.command:
    argv: [python3, "-", "{{ __base_packages | to_json }}"]
    stdin: "{{ lookup('cluster.core.program', 'preparation.repair_packages') }}"
  register: __base_repair
  when: (__base_state.stdout | from_json).unfinished
  changed_when: __base_repair.stdout | default("") | length > 0 # the program prints what it changed

- name: Install missing packages
  when: (__base_state.stdout | from_json).missing | length > 0
  block:
    - name: Install packages
      cluster.core.packages:
        name: "{{ __base_packages }}"
  rescue:
    - name: Download the package index again, and repair broken packages
      ansible.builtin.command:
        argv: [python3, "-", "{{ __base_packages | to_json }}", renew]
        stdin: "{{ lookup('cluster.core.program', 'preparation.repair_packages') }}"
      changed_when: true # the program always downloads the index

    - name: Retry installing the packages
      cluster.core.packages:
        name: "{{ __base_packages }}"
