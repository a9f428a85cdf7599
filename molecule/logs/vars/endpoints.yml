---
# The endpoints are mocks of Elasticsearch and Loki. They run on the node that is not a log receiver, and use that node's
# certificate. prepare.yml makes the log receivers trust this certificate.
endpoint_node: "{{ groups['logs'] | map('extract', hostvars) | rejectattr('logs_receives') | map(attribute='inventory_hostname') | first }}"
endpoint_address: "{{ hostvars[endpoint_node]['ansible_host'] }}"
endpoints: /var/lib/endpoints
certificate: /etc/cluster/certificates/logs
search_password: a password for this test
loki_token: a-token-for-this-test
endpoint_units: |-
  begin() {
    systemctl reset-failed "endpoint-$1" 2>/dev/null || true
    systemd-run --quiet --unit="endpoint-$1" python3 {{ endpoints }}/log_endpoints.py \
      "$1" {{ endpoint_address }} "$2" {{ endpoints }} "{{ endpoints }}/$3" "$4" "$5"
  }
  search() { begin elasticsearch 9200 "$1" {{ certificate }}/cert.pem {{ certificate }}/key.pem; }
  loki() { begin loki 3100 token "$1" "$2"; }
  away() { systemctl stop endpoint-elasticsearch endpoint-loki; }
