---
- name: Install the library that creates keys and signing requests
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'certificates') }}"

- name: Issue and renew certificates
  cluster.core.certificates:
    wanted: "{{ certificates_wanted }}"
    scope: "{{ certificates_scope }}"
    life_seconds: "{{ certificates_life_seconds }}"
