---
- name: Write the configuration of Alertmanager
  cluster.core.managed_files:
    files:
      - path: "{{ __alertmanager_config }}"
        content: "{{ lookup('cluster.core.template', 'alertmanager.yml.j2') }}"
        validate: sh -c 'amtool check-config "$0" >&2' %s # redirected, because amtool writes errors to its standard output
        group: prometheus
        mode: '0640'
        secret: true
      - path: "{{ __alertmanager_web_config }}"
        content: "{{ lookup('cluster.core.template', 'web.yml.j2') }}"
      - path: "{{ __alertmanager_gossip_config }}"
        content: "{{ lookup('cluster.core.template', 'gossip.yml.j2') }}"
        state: "{{ 'present' if alertmanager_peers else 'absent' }}"
      - path: /etc/prometheus/amtool.yml # for administrators on the node
        content: "{{ lookup('cluster.core.template', 'amtool.yml.j2') }}"
      - path: /etc/prometheus/amtool-client.yml
        content: "{{ lookup('cluster.core.template', 'amtool-client.yml.j2') }}"
      - path: "{{ __alertmanager_arguments }}"
        content: "{{ lookup('cluster.core.template', 'arguments.j2') }}"
        validate: sh -n %s
      - path: "{{ __alertmanager_sandbox }}"
        content: "{{ lookup('cluster.core.template', 'sandbox.conf.j2') }}"
