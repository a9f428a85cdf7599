---
- name: Prepare the nodes
  ansible.builtin.import_playbook: ../../playbooks/base.yml

- name: Set up certificates
  ansible.builtin.import_playbook: ../../playbooks/certificates.yml
