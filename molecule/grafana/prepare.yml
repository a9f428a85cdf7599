---
- name: Prepare the nodes
  ansible.builtin.import_playbook: ../../playbooks/base.yml

- name: Set up certificates
  ansible.builtin.import_playbook: ../../playbooks/certificates.yml

- name: Set up monitoring
  ansible.builtin.import_playbook: ../../playbooks/monitoring.yml

- name: Provide a Grafana package
  ansible.builtin.import_playbook: repository.yml
