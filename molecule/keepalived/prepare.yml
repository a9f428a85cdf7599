---
# The test of keepalived needs working load balancers, because a node holds a virtual IP only while its load balancer
# works.
- name: Set up web servers
  ansible.builtin.import_playbook: ../../playbooks/web.yml

- name: Set up load balancers
  ansible.builtin.import_playbook: ../../playbooks/load_balancer.yml
