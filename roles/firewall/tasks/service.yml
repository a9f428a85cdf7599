---
# The rules have numbers, so they also load if an account has been deleted.
- name: Look up the accounts that may use guarded ports
  ansible.builtin.user:
    name: "{{ item }}"
    system: true
    create_home: false
  loop: "{{ firewall_guards | map(attribute='accounts') | flatten | unique }}"
  register: __firewall_accounts
  when: firewall_guards | length > 0

- name: Load the rules, and restore the old ones if the control machine loses access
  cluster.core.firewall:
    state: "{{ 'present' if firewall_enabled else 'absent' }}"
    content: "{{ lookup('cluster.core.template', 'firewall.nft.j2') }}"
    unit: "{{ lookup('cluster.core.template', 'cluster-firewall.service.j2') }}"
    rules: "{{ firewall_rules }}"
    resets: "{{ firewall_resets }}"
    existing: "{{ firewall_existing }}"
    trust_docker: "{{ firewall_trust_docker }}"
    rollback: "{{ firewall_rollback }}"
