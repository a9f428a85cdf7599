---
- name: Check that the disk for the data is mounted
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'base.mounts') }}"
    arguments: ["{{ __standby_home }}"]

- name: Install the server and the tools that copy its data
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'standby') }}"

- name: Mask the package's default server
  cluster.core.masked_units:
    names: "{{ __standby_masked_units }}"
