---
- name: Install strongSwan
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'ipsec') }}"

- name: Write the connections and the units
  cluster.core.managed_files:
    files: "{{ __ipsec_files }}"

- name: Run strongSwan
  cluster.core.service_config:
    service: cluster-ipsec
    config: ["{{ __ipsec_connections }}", "{{ __ipsec_folder }}/load", "{{ ipsec_certificate }}", "{{ ipsec_authority }}"]
    restart_config: [/etc/strongswan.d/zz-cluster.conf, "{{ __ipsec_units }}/cluster-ipsec.service"]
    healthy: test "$(swanctl --list-conns | grep -c '^peer')" = {{ ipsec_peers | length }}
    timeout: 120
    canary: true

- name: Drop these packets while they cannot be encrypted
  cluster.core.service_config:
    service: cluster-ipsec-guard
    config: ["{{ __ipsec_folder }}/guard"]
    canary: true
