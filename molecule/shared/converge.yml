---
- name: Record the running services
  ansible.builtin.import_playbook: services_before.yml

# The role's name is taken from the scenario's name. A dash and a variant can follow it, as in replication-mysql.
- name: Apply the role of the scenario
  hosts: "{{ lookup('ansible.builtin.env', 'MOLECULE_SCENARIO_NAME', default='base') | split('-') | first }}"
  # `make drill-roles` uses Ansible's default strategy. All other test runs use the one that scripts/test sets.
  strategy: >-
    {{ 'linear' if lookup('ansible.builtin.env', 'CLUSTER_DRILL') == '1'
       else lookup('ansible.builtin.env', 'ANSIBLE_STRATEGY', default='linear') }}
  gather_facts: true
  become: true
  roles:
    - role: "{{ lookup('ansible.builtin.env', 'MOLECULE_SCENARIO_NAME', default='base') | split('-') | first }}"

- name: Compare the running services
  ansible.builtin.import_playbook: services_after.yml
