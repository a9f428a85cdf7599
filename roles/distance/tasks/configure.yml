---
- name: Install the iptables rules, the program that delays packets, and its unit
  cluster.core.managed_files:
    files: "{{ __distance_files + lookup('cluster.core.program', 'distance.main', path=__distance_program) }}"
  vars:
    __distance_files:
      - path: "{{ __distance_rules }}"
        content: "{{ lookup('cluster.core.template', 'distance.rules.j2') }}"
        validate: iptables-restore --test --noflush %s
      - path: "{{ __distance_unit }}"
        content: "{{ lookup('cluster.core.template', 'distance.service.j2') }}"
