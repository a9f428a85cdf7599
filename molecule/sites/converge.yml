---
- name: Apply the role
  ansible.builtin.import_playbook: ../shared/converge.yml

- name: Copy the data to the second site
  hosts: localhost
  connection: local
  gather_facts: false
  tags: [molecule-idempotence-notest] # only the first run copies
  tasks:
    - name: Run `cluster up`, because the role does not copy data
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python | dirname }}/cluster"
          - up
          - "{{ lookup('ansible.builtin.env', 'CLUSTER_TOPOLOGY') }}"
          - --only=sites
          - --no-verify
          - --plain
      changed_when: true # the second site starts without data
