---
__ipsec_folder: /etc/cluster/ipsec
__ipsec_units: /etc/systemd/system
__ipsec_connections: /etc/swanctl/cluster/swanctl.conf # AppArmor lets swanctl read only below /etc/swanctl

__ipsec_files:
  - {path: "{{ __ipsec_connections }}", content: "{{ lookup('cluster.core.template', 'swanctl.conf.j2') }}"}
  - {path: /etc/strongswan.d/zz-cluster.conf, content: "{{ lookup('cluster.core.template', 'strongswan.conf.j2') }}"}
  - {path: "{{ __ipsec_folder }}/load", content: "{{ lookup('cluster.core.template', 'load.sh.j2') }}", mode: '0755'}
  - {path: "{{ __ipsec_folder }}/guard", content: "{{ lookup('cluster.core.template', 'guard.sh.j2') }}", mode: '0755'}
  - {path: "{{ __ipsec_units }}/cluster-ipsec.service", content: "{{ lookup('cluster.core.template', 'ipsec.service.j2') }}"}
  - {path: "{{ __ipsec_units }}/cluster-ipsec-guard.service", content: "{{ lookup('cluster.core.template', 'guard.service.j2') }}"}
  - {path: "{{ __ipsec_units }}/strongswan.service.d/50-cluster.conf", content: "{{ lookup('cluster.core.template', 'not-used.conf.j2') }}"}
