---
- name: Write the configuration, the units and the program
  cluster.core.managed_files:
    files: "{{ __etcd_files + lookup('cluster.core.program', 'etcd.main', path=__etcd_program) }}"
  vars:
    __etcd_files:
      # The task must stop if the node runs an etcd that this role did not set up. This file comes first, because its
      # `validate` command makes that check.
      - path: "{{ __etcd_drop_ins }}/50-cluster.conf"
        content: "{{ lookup('cluster.core.template', 'drop-in.conf.j2') }}"
        validate: "{{ __etcd_refuse_unmanaged_server }}"
      - path: "{{ __etcd_drop_ins }}/60-sandbox.conf"
        content: "{{ lookup('cluster.core.template', 'sandbox.conf.j2') }}"
      - path: "{{ __etcd_environment }}"
        content: "{{ lookup('cluster.core.template', 'etcd.env.j2') }}"
      - path: "{{ __etcd_settings }}"
        content: "{{ lookup('cluster.core.template', 'settings.json.j2') }}"
        validate: python3 -m json.tool %s /dev/null
        mode: '0600'
        secret: true
      - path: /etc/systemd/system/cluster-etcd@.service
        content: "{{ lookup('cluster.core.template', 'service@.service.j2') }}"
      - path: /etc/systemd/system/{{ __etcd_defragment_unit }}.service
        content: "{{ lookup('cluster.core.template', 'defragment.service.j2') }}"
      - path: /etc/systemd/system/{{ __etcd_defragment_unit }}.timer
        content: "{{ lookup('cluster.core.template', 'defragment.timer.j2') }}"
