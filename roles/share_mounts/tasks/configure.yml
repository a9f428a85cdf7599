---
- name: Write the settings, the program and the units
  cluster.core.managed_files:
    files: >-
      {{ __share_mounts_files + __share_mounts_unit_files
         + lookup('cluster.core.program', 'share_mounts.main', path=__share_mounts_program) }}
  vars:
    __share_mounts_files:
      - path: "{{ __share_mounts_settings }}"
        content: "{{ __share_mounts_units | to_nice_json }}\n"
      - path: "{{ __share_mounts_folder }}/{{ __share_mounts_keeper }}.service"
        content: "{{ lookup('cluster.core.template', 'cluster-share-mounts.service.j2') }}"
      - path: "{{ __share_mounts_folder }}/{{ __share_mounts_anchor }}.service"
        content: "{{ lookup('cluster.core.template', 'cluster-shares.service.j2') }}"

- name: Unmount shares that are no longer listed
  cluster.core.ended_units:
    names: "{{ __share_mounts_leftovers }}"
  when: __share_mounts_leftovers | length > 0

- name: Remove the units of the shares that are no longer listed
  cluster.core.managed_files:
    files: "{{ __share_mounts_removed }}"
  when: __share_mounts_leftovers | length > 0
