---
# Web server software: nginx or apache.
web_engine: nginx

# The sites, each on its own port. meta/argument_specs.yml describes their fields.
web_sites:
  - name: web
    port: 80
    health_path: /healthz
    site: ''
    upstream: ''

# Name of this node in the health page and in the header X-Served-By.
web_node_name: "{{ ansible_facts['hostname'] }}"

# Port on 127.0.0.1 at which the web server shows its counters; 0 for none.
web_status_port: 0
