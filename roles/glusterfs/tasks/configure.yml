---
- name: Write the settings, the programs and the units
  cluster.core.managed_files:
    files: "{{ __glusterfs_files + __glusterfs_programs }}"
  vars:
    __glusterfs_files:
      - path: "{{ __glusterfs_settings }}"
        content: "{{ lookup('cluster.core.template', 'glusterfs.json.j2') }}"
      - path: "{{ __glusterfs_config }}"
        content: "{{ lookup('cluster.core.template', 'glusterd.vol.j2') }}"
      - path: "{{ __glusterfs_drop_in }}"
        content: "{{ lookup('cluster.core.template', 'glusterd.conf.j2') }}"
      - path: "{{ __glusterfs_filter }}"
        content: "{{ lookup('cluster.core.template', 'filter.sh.j2') }}"
        mode: '0755'
    __glusterfs_programs: >-
      {{ lookup('cluster.core.program', 'glusterfs.main', path=__glusterfs_program)
         + lookup('cluster.core.program', 'glusterfs.reporter', path=__glusterfs_reporter_program)
         + __glusterfs_reporter_units }}
