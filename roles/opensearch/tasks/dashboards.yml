---
- name: Install OpenSearch Dashboards
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'opensearch/dashboards') }}"

- name: Remove the plugin for security, which needs its counterpart in OpenSearch
  ansible.builtin.file:
    path: /usr/share/opensearch-dashboards/plugins/securityDashboards
    state: absent

- name: Configure OpenSearch Dashboards
  cluster.core.managed_files:
    files:
      - path: "{{ __opensearch_dashboards_config }}"
        content: "# Written by cluster.\n{{ __opensearch_dashboards_settings | to_nice_yaml }}"

- name: Start OpenSearch Dashboards
  cluster.core.service_config:
    service: opensearch-dashboards
    restart_config: ["{{ __opensearch_dashboards_config }}"]
    reload: false
    healthy: >-
      python3 -c 'import http.client; link = http.client.HTTPConnection("127.0.0.1", 5602, 5);
      link.request("GET", "/api/status"); exit(link.getresponse().status != 200)'
    timeout: 300
