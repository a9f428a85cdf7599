---
- name: Apply the role
  ansible.builtin.import_playbook: ../shared/converge.yml

- name: Copy the data to the second site
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [molecule-idempotence-notest] # only the first run copies
  tasks:
    - name: Make the first copy, which the role leaves to `cluster up`
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python | dirname }}/cluster"
          - up
          - "{{ lookup('ansible.builtin.env', 'CLUSTER_TOPOLOGY') }}"
          - --only=sites
          - --no-verify
          - --plain
      changed_when: true # the second site starts without data
