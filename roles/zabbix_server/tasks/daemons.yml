---
- name: Run PHP for the front end
  cluster.core.service_config:
    service: cluster-zabbix-php
    restart_config:
      - /etc/zabbix/cluster-php.conf
      - /etc/zabbix/cluster-php.secret
      - /etc/zabbix/zabbix.conf.php
      - "{{ __zabbix_server_units }}/cluster-zabbix-php.service"
    reload: false
    healthy: test -S /run/cluster-zabbix-php/scripts

- name: Run the web server of the front end
  cluster.core.service_config:
    service: cluster-zabbix-web
    config: [/etc/zabbix/cluster-nginx.conf, "{{ __zabbix_server_certificate }}"]
    restart_config: ["{{ __zabbix_server_units }}/cluster-zabbix-web.service"]
    healthy: "{{ __zabbix_server_command }} servers"
    timeout: 60

- name: Run the server
  cluster.core.service_config:
    service: zabbix-server
    restart_config: [/etc/zabbix/zabbix_server.conf, "{{ __zabbix_server_units }}/zabbix-server.service.d"]
    reload: false
    healthy: "{{ __zabbix_server_command }} ready"
    in_use: bash -c 'true </dev/tcp/127.0.0.1/10051' # only the active server listens
    timeout: 120
