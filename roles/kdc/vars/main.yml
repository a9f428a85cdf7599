---
__kdc_folder: /etc/cluster/kdc
__kdc_units: /etc/systemd/system

__kdc_files:
  - {path: "{{ __kdc_folder }}/kdc.conf", content: "{{ lookup('cluster.core.template', 'kdc.conf.j2') }}"}
  - {path: "{{ __kdc_folder }}/principals", content: "{{ lookup('cluster.core.template', 'principals.j2') }}", mode: '0600', secret: true}
  - {path: "{{ __kdc_folder }}/build", content: "{{ lookup('cluster.core.template', 'build.sh.j2') }}", mode: '0755'}
  - {path: "{{ __kdc_units }}/cluster-kdc.service", content: "{{ lookup('cluster.core.template', 'kdc.service.j2') }}"}
__kdc_drop_ins:
  - {path: "{{ __kdc_units }}/krb5-kdc.service.d/50-cluster.conf", content: "{{ __kdc_not_used }}"}
  - {path: "{{ __kdc_units }}/krb5-admin-server.service.d/50-cluster.conf", content: "{{ __kdc_not_used }}"}
__kdc_not_used: |
  # Written by cluster. The cluster's KDC has its own unit. This one would fail, because it has no database.
  [Unit]
  ConditionPathExists=/var/lib/krb5kdc/principal
  ConditionPathExists=!/etc/systemd/system/multi-user.target.wants/cluster-kdc.service
