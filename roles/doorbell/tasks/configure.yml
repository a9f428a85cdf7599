---
- name: Create the system account for the health check
  ansible.builtin.user:
    name: "{{ __doorbell_user }}"
    system: true
    create_home: false
    shell: /usr/sbin/nologin

- name: Install the health check and its unit
  cluster.core.managed_files:
    files: "{{ __doorbell_files + lookup('cluster.core.program', 'doorbell.main', path=__doorbell_program) }}"
  vars:
    __doorbell_files:
      - path: "{{ __doorbell_unit }}"
        content: "{{ lookup('cluster.core.template', 'doorbell.service.j2') }}"
      - path: "{{ __doorbell_socket }}"
        content: "{{ lookup('cluster.core.template', 'doorbell.socket.j2') }}"
      - path: "{{ __doorbell_obsolete_program }}"
        state: absent

- name: Install the program and unit that stop a server whose disk is full
  cluster.core.managed_files:
    files: "{{ __doorbell_files + lookup('cluster.core.program', 'doorbell.full_disk', path=__doorbell_full_disk_program) }}"
  vars:
    __doorbell_files:
      - path: "{{ __doorbell_full_disk_unit }}"
        content: "{{ lookup('cluster.core.template', 'room.service.j2') }}"
      - path: /usr/local/lib/cluster/room # the program in earlier versions
        state: absent
  when: __doorbell_has_automatic_failover
