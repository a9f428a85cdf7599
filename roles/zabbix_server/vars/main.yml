---
__zabbix_server_program: /usr/local/lib/cluster/zabbix
__zabbix_server_command: /usr/bin/python3 -IB {{ __zabbix_server_program }}
__zabbix_server_authority: /etc/cluster/certificates/ca.pem
__zabbix_server_certificate: /etc/cluster/certificates/zabbix
__zabbix_server_units: /etc/systemd/system
__zabbix_server_account: cluster-zabbix-php # runs the front end, so that no web site on the node can read its password
__zabbix_server_password: "{{ lookup('cluster.core.secret', zabbix_server_database['secret']) }}"
__zabbix_server_settings:
  cluster: "{{ zabbix_server_cluster }}"
  node: "{{ zabbix_server_node }}"
  nodes: "{{ zabbix_server_nodes }}"
  failover_seconds: "{{ zabbix_server_failover_seconds }}"
  url: https://{{ zabbix_server_front_end }}
  authority: "{{ __zabbix_server_authority }}"
  token: "{{ lookup('cluster.core.secret', 'zabbix_api_token') }}"
  admin_password: "{{ lookup('cluster.core.secret', 'zabbix_admin_password') }}"
__zabbix_server_scripts: >-
  {{ zabbix_server_config | regex_findall('(?m)^\s*AlertScriptsPath\s*=\s*(\S+)') | last | default('/etc/zabbix/alert.d') }}
__zabbix_server_notifications:
  cluster: "{{ zabbix_server_cluster }}"
  receivers: "{{ lookup('cluster.core.with_secrets', zabbix_server_receivers) }}"

__zabbix_server_first_files:
  - {path: /etc/cluster/zabbix.json, content: "{{ __zabbix_server_settings | to_nice_json }}\n", mode: '0600', secret: true}
  - path: /etc/cluster/zabbix-database.cnf
    content: "{{ lookup('cluster.core.template', 'client.cnf.j2') }}"
    mode: '0600'
    secret: true
  - path: /etc/zabbix/cluster-receivers.json
    content: "{{ __zabbix_server_notifications | to_nice_json }}\n"
    group: zabbix
    mode: '0640'
    secret: true
  - path: "{{ __zabbix_server_scripts }}/cluster-notify"
    content: |
      #!/bin/sh
      # Written by cluster.
      exec {{ __zabbix_server_command }} notify "$@"
    mode: '0755'
  - path: /etc/sudoers.d/zabbix
    content: "# Written by cluster. The package's rule for nmap would let the account zabbix become root.\n"
    mode: '0440'
  - path: "{{ __zabbix_server_units }}/nginx.service.d/50-cluster-zabbix.conf"
    content: "{{ lookup('cluster.core.template', 'packaged-nginx.conf.j2') }}"

__zabbix_server_files:
  - path: /etc/zabbix/zabbix_server.conf
    content: "{{ lookup('cluster.core.template', 'zabbix_server.conf.j2') }}"
    validate: zabbix_server --test-config --config %s
    group: zabbix
    mode: '0640'
    secret: true
  - path: "{{ __zabbix_server_units }}/zabbix-server.service.d/50-cluster.conf"
    content: "{{ lookup('cluster.core.template', 'zabbix-server.conf.j2') }}"
  - {path: /etc/zabbix/zabbix.conf.php, content: "{{ lookup('cluster.core.template', 'zabbix.conf.php.j2') }}", validate: php -l %s}
  - {path: /etc/zabbix/cluster-php.secret, content: "{{ __zabbix_server_password }}", mode: '0600', secret: true}
  - {path: /etc/zabbix/cluster-php.conf, content: "{{ lookup('cluster.core.template', 'php-fpm.conf.j2') }}"}
  - path: "{{ __zabbix_server_units }}/cluster-zabbix-php.service"
    content: "{{ lookup('cluster.core.template', 'php.service.j2') }}"
  - path: /etc/zabbix/cluster-nginx.conf
    content: "{{ lookup('cluster.core.template', 'nginx.conf.j2') }}"
    validate: nginx -t -q -c %s
  - path: "{{ __zabbix_server_units }}/cluster-zabbix-web.service"
    content: "{{ lookup('cluster.core.template', 'web.service.j2') }}"
