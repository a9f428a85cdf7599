---
- name: Install nftables
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'firewall') }}"
  when: firewall_enabled
