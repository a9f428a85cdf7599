---
- name: Prepare the nodes
  ansible.builtin.import_playbook: ../../playbooks/base.yml

- name: Set up certificates
  ansible.builtin.import_playbook: ../../playbooks/certificates.yml

- name: Set up databases
  ansible.builtin.import_playbook: ../../playbooks/database.yml

- name: Set up the nodes that provide database copies
  ansible.builtin.import_playbook: ../../playbooks/backup.yml
